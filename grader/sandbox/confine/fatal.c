/* fatal.c: reports internal errors of the launcher. */
#include "confine.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

void fatal_error(int error, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    fputs("confine: ", stderr);
    vfprintf(stderr, format, args);
    va_end(args);
    if (error != 0)
        fprintf(stderr, ": %s", strerror(error));
    fputc('\n', stderr);
    _exit(CONFINE_FAILED);
}
