/* count_response.h: validates a response and adds it to the statistics. */
#ifndef LOAD_COUNT_RESPONSE_H
#define LOAD_COUNT_RESPONSE_H

#include "load/connection.h"
#include "load/server_response.h"
#include "load/tally.h"
#include "load/value.h"

#include <stdint.h>

/* Validates and counts the response to `flight`. `now_ns` is its arrival time
 * on the uv_hrtime clock. */
void count_response(struct tally *tally, const struct writer *writer,
                    const struct flight *flight,
                    const struct server_response *response, uint64_t now_ns);

#endif
