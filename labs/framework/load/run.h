/* run.h: executes one benchmark run. */
#ifndef LOAD_RUN_H
#define LOAD_RUN_H

#include "load/options.h"
#include "load/tally.h"

#include <stdint.h>
#include <time.h>

enum run_end {
    RUN_TIME,        /* the time limit was reached */
    RUN_REQUESTS,    /* the request limit was reached */
    RUN_INTERRUPTED, /* SIGINT or SIGTERM */
    RUN_UNREACHABLE, /* no target was reachable */
};

struct result {
    struct tally *tally; /* the caller frees it with tally_close */
    uint32_t run;        /* run ID, embedded in every value written */
    time_t began;
    double elapsed_s; /* measured time, excluding the warm-up */
    enum run_end end;
};

/* Runs the benchmark, fills in *result and returns 0. If the run cannot start,
 * prints an error and returns -1. */
int run_load(const struct load_options *options, struct result *result);

#endif
