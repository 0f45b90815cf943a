/* libc_extras.c: replacements for library functions that student code may call.
 *
 * compile/object-rules.awk redirects calls to NAME to host_NAME, unless the
 * student defines NAME. Both hosts and explorers link this file. */
#define _GNU_SOURCE
#include "heap.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

/* ---- Functions whose allocations must be tracked (heap.h) ---- */

static int format_into_block(char **text, const char *format, va_list arguments,
                             uint64_t site)
{
    va_list copy;
    char *block;
    int length;

    va_copy(copy, arguments);
    length = vsnprintf(NULL, 0, format, copy);
    va_end(copy);
    block = length < 0 ? NULL : heap_allocate(0, (size_t)length + 1, site);
    if (block == NULL)
        return -1;
    *text = block;
    return vsnprintf(block, (size_t)length + 1, format, arguments);
}

int host_vasprintf(char **text, const char *format, va_list arguments)
{
    return format_into_block(text, format, arguments, CALLER());
}

int host_asprintf(char **text, const char *format, ...)
{
    va_list arguments;
    int length;

    va_start(arguments, format);
    length = format_into_block(text, format, arguments, CALLER());
    va_end(arguments);
    return length;
}

void *host_memalign(size_t alignment, size_t size)
{
    return heap_allocate(alignment, size, CALLER());
}

/* ---- Functions that glibc lacks before version 2.38 ---- */

size_t host_strlcpy(char *to, const char *from, size_t capacity)
{
    const size_t length = strlen(from);

    if (capacity > 0) {
        const size_t copied = length < capacity ? length : capacity - 1;

        memcpy(to, from, copied);
        to[copied] = '\0';
    }
    return length;
}

size_t host_strlcat(char *to, const char *from, size_t capacity)
{
    const size_t used = strnlen(to, capacity);

    return used + host_strlcpy(to + used, from, capacity - used);
}

/* ---- Buffering ----
 *
 * These functions do nothing. Output must stay unbuffered so that it survives a
 * crash, and the stream would outlive a buffer that a test passed to it. */

int host_setvbuf(FILE *, char *, int, size_t)
{
    return 0;
}

void host_setbuf(FILE *, char *)
{
}

void host_setbuffer(FILE *, char *, size_t)
{
}

void host_setlinebuf(FILE *)
{
}

/* ---- Output to descriptors ----
 *
 * All descriptors except stdout and stderr appear to be closed, because they
 * belong to the host. */

static int output_descriptor(int fd)
{
    return fd == STDOUT_FILENO || fd == STDERR_FILENO ? fd : -1;
}

ssize_t host_write(int fd, const void *data, size_t size)
{
    return write(output_descriptor(fd), data, size);
}

int host_vdprintf(int fd, const char *format, va_list arguments)
{
    return vdprintf(output_descriptor(fd), format, arguments);
}

int host_dprintf(int fd, const char *format, ...)
{
    va_list arguments;
    int length;

    va_start(arguments, format);
    length = host_vdprintf(fd, format, arguments);
    va_end(arguments);
    return length;
}
