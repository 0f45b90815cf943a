// no_network.cc: stubs out the C library's name lookups, which do not work in a
// statically linked program. GoogleTest, libuv, hiredis and libedit reference
// these functions, but the judge never needs their results.
#include <cerrno>
#include <grp.h>
#include <netdb.h>
#include <pwd.h>

extern "C" int getaddrinfo(const char *, const char *, const addrinfo *,
                           addrinfo **)
{
    return EAI_FAIL;
}

extern "C" void freeaddrinfo(addrinfo *)
{
}

extern "C" int getpwuid_r(uid_t, passwd *, char *, size_t, passwd **result)
{
    *result = nullptr;
    return ENOENT;
}

extern "C" int getgrgid_r(gid_t, group *, char *, size_t, group **result)
{
    *result = nullptr;
    return ENOENT;
}
