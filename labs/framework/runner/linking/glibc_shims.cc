// glibc_shims.cc: defines symbols that the precompiled tests need but that
// glibc 2.28 lacks. Students link the precompiled tests with their own code,
// against the libraries installed on their machines.
#include <cstdarg>
#include <fcntl.h>
#include <sys/syscall.h>
#include <unistd.h>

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

// Reporting the process as multithreaded (0) is always safe, although slightly
// slower.
__attribute__((weak)) char __libc_single_threaded = 0;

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
