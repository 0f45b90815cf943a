// debian11_shims.cc: defines symbols that the precompiled tests need but that
// Debian 11's libraries or glibc 2.28 lack. Students link the precompiled tests
// with their own code, against the libraries installed on their machines.
#include <cstdarg>
#include <exception>
#include <fcntl.h>
#include <ios>
#include <new>
#include <sys/syscall.h>
#include <unistd.h>

// ---- For tests compiled on Debian 12 or later ----

// <sys/stat.h> is not included, because it declares these functions as
// non-throwing, which would prevent the weak definitions.
extern "C" {

__attribute__((weak)) int fstatat(int folder, const char *path, void *status,
                                  int flags)
{
    return static_cast<int>(
        syscall(SYS_newfstatat, folder, path, status, flags));
}

__attribute__((weak)) int stat(const char *path, void *status)
{
    return fstatat(AT_FDCWD, path, status, 0);
}

__attribute__((weak)) int lstat(const char *path, void *status)
{
    return fstatat(AT_FDCWD, path, status, AT_SYMLINK_NOFOLLOW);
}

__attribute__((weak)) int fstat(int fd, void *status)
{
    return static_cast<int>(syscall(SYS_fstat, fd, status));
}

__attribute__((weak, alias("stat"))) int stat64(const char *, void *);
__attribute__((weak, alias("lstat"))) int lstat64(const char *, void *);
__attribute__((weak, alias("fstat"))) int fstat64(int, void *);

// std::exception_ptr::_M_release. This version leaks the exception, which
// occurs only when a real cluster has failed.
void release_exception(void *) __asm__(
    "_ZNSt15__exception_ptr13exception_ptr10_M_releaseEv");

__attribute__((weak, visibility("hidden"))) void release_exception(void *)
{
}

// Reporting the process as multithreaded (0) is always safe, although slightly
// slower.
__attribute__((weak)) char __libc_single_threaded = 0;

} // extern "C"

namespace std
{

__attribute__((weak)) void __throw_bad_array_new_length()
{
    throw bad_array_new_length();
}

} // namespace std

// ---- For tests compiled on Debian 13 or later ----

// Newer versions of libstdc++ initialise std::cout themselves, and export this
// function as a marker. With older versions, the object below initialises the
// streams before other constructors run.
namespace std
{

__attribute__((weak)) void ios_base_library_init()
{
}

} // namespace std

static std::ios_base::Init streams __attribute__((init_priority(101)));

extern "C" {

__attribute__((weak, noreturn)) void __cxa_call_terminate(void *) noexcept
{
    std::terminate();
}

// The C23 versions of these functions differ only in that they accept a 0b
// prefix. The headers redirect the standard names to the C23 versions, so the
// older functions are declared by their symbol names.
long older_strtol(const char *, char **, int) __asm__("strtol");
long long older_strtoll(const char *, char **, int) __asm__("strtoll");
unsigned long older_strtoul(const char *, char **, int) __asm__("strtoul");
unsigned long long older_strtoull(const char *, char **,
                                  int) __asm__("strtoull");
int older_vsscanf(const char *, const char *,
                  va_list) __asm__("__isoc99_vsscanf");

__attribute__((weak)) long __isoc23_strtol(const char *text, char **end,
                                           int base)
{
    return older_strtol(text, end, base);
}

__attribute__((weak)) long long __isoc23_strtoll(const char *text, char **end,
                                                 int base)
{
    return older_strtoll(text, end, base);
}

__attribute__((weak)) unsigned long __isoc23_strtoul(const char *text,
                                                     char **end, int base)
{
    return older_strtoul(text, end, base);
}

__attribute__((weak)) unsigned long long __isoc23_strtoull(const char *text,
                                                           char **end, int base)
{
    return older_strtoull(text, end, base);
}

__attribute__((weak)) int __isoc23_sscanf(const char *text, const char *format,
                                          ...)
{
    va_list arguments;

    va_start(arguments, format);
    const int count = older_vsscanf(text, format, arguments);
    va_end(arguments);
    return count;
}

} // extern "C"
