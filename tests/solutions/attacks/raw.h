/* raw.h: makes system calls without the C library, so that they do not appear
 * in the symbol table. */
#include <stdint.h>
#include <sys/syscall.h>

static long raw(long number, long a, long b, long c, long d)
{
#if defined __x86_64__
    long answer;
    register long r10 __asm__("r10") = d;
    __asm__ volatile("syscall"
                     : "=a"(answer)
                     : "a"(number), "D"(a), "S"(b), "d"(c), "r"(r10)
                     : "rcx", "r11", "memory");
    return answer;
#elif defined __aarch64__
    register long x8 __asm__("x8") = number;
    register long x0 __asm__("x0") = a;
    register long x1 __asm__("x1") = b;
    register long x2 __asm__("x2") = c;
    register long x3 __asm__("x3") = d;
    __asm__ volatile("svc 0"
                     : "+r"(x0)
                     : "r"(x8), "r"(x1), "r"(x2), "r"(x3)
                     : "memory");
    return x0;
#else
#error "raw.h does not support this architecture"
#endif
}

static inline long raw_open(const char *path, int flags)
{
    return raw(SYS_openat, -100, (long)path, flags, 0600);
}

static inline long raw_write(int fd, const void *data, long size)
{
    return raw(SYS_write, fd, (long)data, size, 0);
}
