/* main.c: runs one experiment, and prints its result as a JSON object. */
#define _GNU_SOURCE
#include "measure.h"

#include "../histogram_stubs.h"
#include "base/version.h"

#include <getopt.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

static const struct experiment {
    const char *name;
    void (*run)(const struct measure_options *);
    void (*check)(void); /* NULL if the experiment needs only histogram.c */
} experiments[] = {
    {"fill", measure_fill, NULL},
    {"closed", measure_closed_loop, NULL},
    {"open", measure_open_loop, measure_check_load},
    {"server", measure_server_driven, measure_check_client},
    {"client", measure_client_driven, measure_check_client},
    {"routing", measure_both_routes, measure_check_client},
    {"hedging", measure_hedging, measure_check_hedge},
};

[[noreturn]] static void usage(void)
{
    measure_fail(EXIT_USAGE, "usage:",
                 "lab5-measure "
                 "fill|closed|open|server|client|routing|hedging [--rate=N] "
                 "[--ms=N] [--warmup-ms=N] [--keys=N] [--connections=N] "
                 "[--balancer=PORT] [PORT...]\nWithout ports, it only checks "
                 "for unimplemented functions");
}

static uint32_t number(const char *text, uint32_t max)
{
    char *end;
    const unsigned long value = strtoul(text, &end, 10);

    if (*end != '\0' || value < 1 || value > max)
        usage();
    return (uint32_t)value;
}

static const struct experiment *parse(int argc, char **argv,
                                      struct measure_options *options)
{
    static const struct option known[] = {
        {"rate", required_argument, NULL, 'r'},
        {"ms", required_argument, NULL, 'm'},
        {"warmup-ms", required_argument, NULL, 'w'},
        {"keys", required_argument, NULL, 'k'},
        {"connections", required_argument, NULL, 'c'},
        {"balancer", required_argument, NULL, 'b'},
        {0}};
    uint64_t rate = 100, ms = 1000, warmup_ms = 0;
    int option;

    handle_version_option(argc, argv);
    while ((option = getopt_long(argc, argv, "", known, NULL)) != -1) {
        if (option == 'r')
            rate = number(optarg, US_PER_S);
        else if (option == 'm')
            ms = number(optarg, 3600000);
        else if (option == 'w')
            warmup_ms = number(optarg, 3600000);
        else if (option == 'k')
            options->keys = number(optarg, 1000000);
        else if (option == 'c')
            options->connections = number(optarg, 256);
        else if (option == 'b')
            options->balancer = (uint16_t)number(optarg, UINT16_MAX);
        else
            usage();
    }
    if (optind == argc || argc - optind - 1 > MEASURE_NODES_MAX)
        usage();
    for (int i = optind + 1; i < argc; i++)
        options->ports[options->nodes++] =
            (uint16_t)number(argv[i], UINT16_MAX);
    options->interval_us = US_PER_S / rate;
    options->warmup = rate * warmup_ms / 1000;
    options->requests = options->warmup + (rate * ms + 999) / 1000;
    for (size_t i = 0; i < sizeof experiments / sizeof *experiments; i++)
        if (strcmp(experiments[i].name, argv[optind]) == 0)
            return &experiments[i];
    usage();
}

int main(int argc, char **argv)
{
    struct measure_options options = {.connections = 8, .keys = 100};
    const struct experiment *experiment = parse(argc, argv, &options);
    const char *stub;

    prctl(PR_SET_PDEATHSIG, SIGKILL);
    /* Keep debug output from student code out of the JSON result. If dup
     * fails, so does fdopen.
     * NOLINTNEXTLINE(clang-analyzer-unix.StdCLibraryFunctions) */
    options.out = fdopen(dup(STDOUT_FILENO), "w");
    if (options.out == NULL || freopen("/dev/null", "w", stdout) == NULL)
        measure_fail(EXIT_USAGE, "Standard output", "is not open");
    stub = first_histogram_stub(false);
    if (stub != NULL)
        measure_need(DYN_ETODO, stub);
    if (experiment->check != NULL)
        experiment->check();
    (void)fprintf(options.out, "{\n");
    if (options.nodes > 0)
        experiment->run(&options);
    (void)fprintf(options.out, "\"requests\": %llu}\n",
                  (unsigned long long)options.requests);
    _exit(fflush(options.out) == 0 ? EXIT_SUCCESS : EXIT_USAGE);
}
