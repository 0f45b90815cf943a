#define _GNU_SOURCE
#include "load/progress.h"

#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

void progress_show(const struct load_options *options,
                   const struct tally *tally)
{
    bool terminal = isatty(STDERR_FILENO) == 1;
    const struct row *row;
    char p999[24] = "-";

    if ((!terminal && !options->progress) || tally->row_count == 0)
        return;
    row = &tally->rows[tally->row_count - 1];
    if (row->ops >= 1000)
        snprintf(p999, sizeof p999, "%" PRIu64, row->p999_us);
    fprintf(stderr,
            "%s%5zu s  %8" PRIu64 " ops  %6" PRIu64
            " errors  us: p50 %-7" PRIu64 " p99 %-7" PRIu64 " p99.9 %-7s%s",
            terminal ? "\r" : "", tally->row_count, row->ops, row->errors,
            row->p50_us, row->p99_us, p999, terminal ? "" : "\n");
}

void progress_end(void)
{
    if (isatty(STDERR_FILENO) == 1)
        fprintf(stderr, "\n");
}
