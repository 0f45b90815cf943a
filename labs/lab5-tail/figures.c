/* figures.c: tail latency experiments that run on your lab 5 code.
 *
 *     figures [--pages=N] [--seed=K] [--only=NAME]
 *
 * Prints the results as JSON on stdout. The experiments are:
 *
 *     stall   open-loop and closed-loop load on a store that stalls (load.c)
 *     stores  the average of ten nodes' percentiles versus the true percentile
 *     ways    client-driven versus server-driven coordination (client.c)
 *     hedges  hedged requests to slow or overloaded replicas (hedge.c)
 *     writes  put latency with and without write buffering (buffer.c)
 *     repair  repair work with and without admission control (admission.c)
 *     pages   predicted versus simulated latency under fan-out (fanout.c)
 *
 * Time is simulated. Results from your code are shown next to exact values that
 * this program computes from the raw samples.
 *
 * Exit status: 0 on success, 1 if the lab's code is incomplete or incorrect, 2
 * for invalid arguments. */
#include "figures.h"

#include "base/version.h"

#include <string.h>

/* The experiments, in the order in which the results page shows them. */
static const struct figure {
    const char *name;
    void (*draw)(const struct options *);
    /* Used instead of `draw` by experiments that also measure the error of
     * histogram percentiles. */
    void (*compare)(const struct options *, struct error *);
} all_figures[] = {
    {"stall", .compare = figures_stall},
    {"stores", .compare = figures_averages},
    {"ways", .draw = figures_coordination},
    {"hedges", .draw = figures_hedges},
    {"writes", .draw = figures_writes},
    {"repair", .draw = figures_repair},
    {"pages", .compare = figures_fanout},
};

enum { FIGURES = sizeof all_figures / sizeof all_figures[0] };

[[noreturn]] static void usage(void)
{
    (void)fprintf(stderr, "usage: figures [--pages=1000..10000000] [--seed=K] "
                          "[--only=stall]\n");
    exit(2);
}

/* Returns the rest of `argument` if it starts with `name`, and NULL
 * otherwise. */
static const char *value_of(const char *argument, const char *name)
{
    const size_t length = strlen(name);

    return strncmp(argument, name, length) == 0 ? argument + length : NULL;
}

static bool is_figure(const char *name)
{
    for (size_t i = 0; i < FIGURES; i++)
        if (strcmp(all_figures[i].name, name) == 0)
            return true;
    return false;
}

static struct options parse(int argc, char **argv)
{
    struct options options = {.pages = 50000, .seed = 1};

    handle_version_option(argc, argv);
    for (int i = 1; i < argc; i++) {
        const char *value;

        if ((value = value_of(argv[i], "--pages=")) != NULL)
            options.pages = (uint32_t)strtoul(value, NULL, 10);
        else if ((value = value_of(argv[i], "--seed=")) != NULL)
            options.seed = strtoull(value, NULL, 0);
        else if ((value = value_of(argv[i], "--only=")) != NULL)
            options.only = value;
        else
            usage();
    }
    if (options.pages < 1000 || options.pages > 10000000 ||
        (options.only != NULL && !is_figure(options.only)))
        usage();
    return options;
}

int main(int argc, char **argv)
{
    const struct options options = parse(argc, argv);
    struct error error = {0};

    printf("{\"seed\":%" PRIu64 ",\n", options.seed);
    for (size_t i = 0; i < FIGURES; i++) {
        const struct figure *figure = &all_figures[i];

        if (options.only != NULL && strcmp(options.only, figure->name) != 0)
            continue;
        if (figure->draw != NULL)
            figure->draw(&options);
        else
            figure->compare(&options, &error);
    }
    printf("\"error\":{\"most\":%.6f,\"compared\":%zu}}\n", error.max,
           error.compared);
    return ferror(stdout) || fflush(stdout) != 0;
}
