/* options.h: dynamo-load's command line. */
#ifndef LOAD_OPTIONS_H
#define LOAD_OPTIONS_H

#include "load/operations.h"

#include <stddef.h>
#include <stdint.h>

enum { TARGETS_MAX = 64, HOST_MAX = 256, PORT_TEXT_MAX = 6 };

struct target {
    char name[HOST_MAX + PORT_TEXT_MAX + 4]; /* as given on the command line */
    char host[HOST_MAX], port[PORT_TEXT_MAX];
};

struct load_options {
    struct target targets[TARGETS_MAX];
    size_t target_count;
    struct workload workload; /* workload.prefix points into argv */
    double rate;              /* requests per second, or 0 for a closed loop */
    bool poisson;
    size_t connections, pipeline;
    double warmup_s, seconds; /* `seconds` is 0 if there is no time limit */
    uint64_t requests;        /* 0 if there is no request limit */
    double timeout_s;
    const char *json, *histogram; /* file names or NULL; "-" means stdout */
    bool progress; /* show progress even if stderr is not a terminal */
    bool dry_run;
};

/* Parses the command line into `options`. If the command line is invalid,
 * prints an error and exits with status 1. */
void load_options_read(struct load_options *options, int argc, char **argv);

#endif
