/* same-view.h: included before every student source file. Together with the
 * other headers in this folder, it ensures that the same code compiles on every
 * machine, regardless of the installed headers and the version of glibc. */
#pragma GCC system_header

#undef __has_include
#define __has_include(file) 0
#undef __has_include_next
#define __has_include_next(file) 0
#undef __has_embed
#define __has_embed(...) 0

/* A host has one thread. Thread-local variables become ordinary variables, so
 * that they can be write-protected. */
#define thread_local
#define _Thread_local
#define __thread

/* Only some versions of glibc declare the following functions. Unlike a plain
 * declaration, a gnu_inline one may be followed by a static definition. */
#define __OPTIONAL [[__gnu__::__gnu_inline__]] extern inline
__OPTIONAL int asprintf(char **, const char *, ...);
__OPTIONAL int vasprintf(char **, const char *, __builtin_va_list);
__OPTIONAL void *memmem(const void *, __SIZE_TYPE__, const void *,
                        __SIZE_TYPE__);
__OPTIONAL void *mempcpy(void *, const void *, __SIZE_TYPE__);
__OPTIONAL char *strcasestr(const char *, const char *);
__OPTIONAL char *strchrnul(const char *, int);
__OPTIONAL __SIZE_TYPE__ strlcat(char *, const char *, __SIZE_TYPE__);
__OPTIONAL __SIZE_TYPE__ strlcpy(char *, const char *, __SIZE_TYPE__);
__OPTIONAL double exp10(double);
__OPTIONAL float exp10f(float);
__OPTIONAL long double exp10l(long double);
/* <stdlib.h> names this as a deallocator, which must not be inline. */
void *reallocarray(void *, __SIZE_TYPE__, __SIZE_TYPE__);

#define __MISSING                                                              \
    [[__gnu__::__unavailable__("some machines lack it")]] __OPTIONAL
__MISSING void *memset_explicit(void *, int, __SIZE_TYPE__);
__MISSING unsigned arc4random(void);
__MISSING unsigned arc4random_uniform(unsigned);
__MISSING void arc4random_buf(void *, __SIZE_TYPE__);
