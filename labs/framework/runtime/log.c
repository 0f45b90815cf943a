#include "runtime/log.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>

enum { LOG_INTERVAL_MS = 10000, LOG_LINE_MAX = 4096 };

void log_line(node_id self, const char *format, ...)
{
    char line[LOG_LINE_MAX];
    va_list arguments;

    va_start(arguments, format);
    vsnprintf(line, sizeof line, format, arguments);
    va_end(arguments);
    fprintf(stderr, "dynamo-node %" PRIu32 ": %s\n", self, line);
}

bool log_is_due(struct log_limit *limit, uint64_t now_ms)
{
    if (now_ms < limit->next_ms)
        return false;
    limit->next_ms = now_ms + LOG_INTERVAL_MS;
    return true;
}
