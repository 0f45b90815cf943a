// no_network.cc: stubs out the C library's name lookups, which do not work in a
// statically linked program. GoogleTest, libuv, hiredis and libedit reference
// these functions, but the judge never needs their results. The same goes for
// the HMAC with which nodes on different machines authenticate each other.
#include <cerrno>
#include <grp.h>
#include <netdb.h>
#include <openssl/hmac.h>
#include <pwd.h>

extern "C" int getaddrinfo(const char *, const char *, const addrinfo *,
                           addrinfo **)
{
    return EAI_FAIL;
}

extern "C" void freeaddrinfo(addrinfo *)
{
}

// Only standalone nodes authenticate their peers, and a judge never runs one.
// The real functions would link several megabytes of libcrypto into it.
extern "C" const EVP_MD *EVP_sha256()
{
    return nullptr;
}

extern "C" unsigned char *HMAC(const EVP_MD *, const void *, int,
                               const unsigned char *, size_t, unsigned char *,
                               unsigned int *)
{
    return nullptr;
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
