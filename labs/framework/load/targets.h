/* targets.h: resolves the targets' host names. */
#ifndef LOAD_TARGETS_H
#define LOAD_TARGETS_H

#include "load/options.h"

#include <sys/socket.h>
#include <uv.h>

/* Resolves all targets and returns 0. If a lookup fails, prints an error and
 * returns -1. */
int targets_resolve(const struct load_options *options, uv_loop_t *loop,
                    struct sockaddr_storage addresses[TARGETS_MAX]);

#endif
