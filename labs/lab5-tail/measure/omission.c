/* omission.c: measures coordinated omission by comparing a closed loop with
 * load.c's open loop. Both send gets to the first node at the same target
 * rate. */
#include "network.h"

#include "dynamo/load.h"

#include <inttypes.h>
#include <stdlib.h>

struct sample {
    uint64_t start_us;
    uint64_t end_us; /* 0 if the request was never sent */
};

/* Writes "samples": [[start, latency], ...]. The raw samples do not depend on
 * student code, so the results page can use them to check the histograms. */
static void print_samples(FILE *out, const struct sample *samples,
                          uint64_t count)
{
    const char *separator = "";

    (void)fprintf(out, "\"samples\": [");
    for (const struct sample *s = samples; s < samples + count; s++)
        if (s->end_us != 0) {
            (void)fprintf(
                out, "%s[%" PRIu64 ",%" PRIu64 "]", separator, s->start_us,
                s->end_us > s->start_us ? s->end_us - s->start_us : 0);
            separator = ",";
        }
    (void)fprintf(out, "],\n");
}

static struct measure_request get_of(const struct measure_options *options,
                                     uint64_t id)
{
    return (struct measure_request){.id = id,
                                    .command = COMMAND_GET,
                                    .key = (uint32_t)(id % options->keys)};
}

/* Sends one request at a time. Requests that become due while a reply is
 * outstanding are skipped. */
void measure_closed_loop(const struct measure_options *options)
{
    struct measure_network *network = measure_connect(options);
    struct histogram *latency = measure_histogram();
    struct sample *samples =
        measure_allocate(options->requests, sizeof *samples);
    const uint64_t begin_us = measure_now_us();
    struct measure_reply reply;

    for (uint64_t id = 0; id < options->requests;) {
        /* Nothing is in flight, so this call just sleeps until the request is
         * due. */
        measure_receive(network, begin_us + id * options->interval_us, &reply);
        samples[id].start_us = measure_now_us();
        measure_send(network, 0, 0, get_of(options, id));
        measure_receive(network, UINT64_MAX, &reply);
        samples[id].end_us = reply.at_us;
        measure_need(
            histogram_record(latency, reply.at_us - samples[id].start_us, 1),
            "histogram_record");
        id = (reply.at_us - begin_us) / options->interval_us + 1;
    }
    measure_print_histogram(options->out, "latency", latency);
    print_samples(options->out, samples, options->requests);
    free(samples);
    histogram_close(latency);
    measure_disconnect(network);
}

void measure_check_load(void)
{
    const struct load_config config = {0, 1, 1, 1};
    struct load *load = NULL;
    uint64_t number;
    uint32_t connection = 0;

    measure_need(load_open(&load, &config), "load_open");
    measure_need(load_next(load, &number), "load_next");
    measure_need(load_due(load, 1, &number, &connection), "load_due");
    measure_need(load_answered(load, connection, 2), "load_answered");
    load_close(load);
}

void measure_open_loop(const struct measure_options *options)
{
    struct measure_network *network = measure_connect(options);
    struct sample *samples =
        measure_allocate(options->requests, sizeof *samples);
    const struct load_config config = {measure_now_us(), options->interval_us,
                                       options->requests, options->connections};
    struct load *load = NULL;

    measure_need(load_open(&load, &config), "load_open");
    for (;;) {
        struct measure_reply reply;
        uint64_t id, next_us;
        uint32_t connection;

        while (measure_found(load_due(load, measure_now_us(), &id, &connection),
                             "load_due")) {
            measure_expect(id < config.requests && samples[id].start_us == 0 &&
                               connection < config.connections,
                           "load_due",
                           "returned an invalid request or connection");
            samples[id].start_us = config.begin_us + id * config.interval_us;
            measure_send(network, 0, connection, get_of(options, id));
        }
        if (!measure_found(load_next(load, &next_us), "load_next")) {
            if (measure_in_flight(network) == 0)
                break;
            next_us = UINT64_MAX;
        }
        if (measure_receive(network, next_us, &reply)) {
            samples[reply.id].end_us = reply.at_us;
            measure_need(load_answered(load, reply.connection, reply.at_us),
                         "load_answered");
        }
    }
    measure_expect(histogram_count(load_latency(load)) > 0, "load_latency",
                   "returned no latencies");
    measure_expect(histogram_count(load_service(load)) > 0, "load_service",
                   "returned no service times");
    measure_print_histogram(options->out, "latency", load_latency(load));
    measure_print_histogram(options->out, "service", load_service(load));
    print_samples(options->out, samples, options->requests);
    load_close(load);
    free(samples);
    measure_disconnect(network);
}
