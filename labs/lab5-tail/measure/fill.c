/* fill.c: writes and reads every key once. The caller uses the elapsed time to
 * estimate the request rate that the machine can sustain. This experiment uses
 * no student code. */
#include "network.h"

void measure_fill(const struct measure_options *options)
{
    struct measure_network *network = measure_connect(options);
    const uint64_t begin_us = measure_now_us();
    const uint64_t requests = 2 * (uint64_t)options->keys;
    struct measure_reply reply;

    for (uint64_t id = 0; id < requests; id++) {
        const bool is_put = id % 2 == 0;

        measure_send(
            network, id % options->nodes, 0,
            (struct measure_request){id, is_put ? COMMAND_SET : COMMAND_GET,
                                     (uint32_t)(id / 2), 1});
        measure_receive(network, UINT64_MAX, &reply);
        if (!is_put && reply.sequence == 0)
            measure_fail(EXIT_STORE, "The store",
                         "did not return a value that it had acknowledged");
    }
    measure_print_number(options->out, "sent", requests);
    measure_print_number(options->out, "us", measure_now_us() - begin_us);
    measure_disconnect(network);
}
