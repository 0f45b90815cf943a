/* config_limits.h: checks the limits of ring.h and masking.h that involve
 * several settings. A program reports them only as an error code. */
#ifndef RUNTIME_CONFIG_LIMITS_H
#define RUNTIME_CONFIG_LIMITS_H

#include "dynamo/program.h"

#include <stddef.h>

enum { CONFIG_WHY_SIZE = 256 };

/* These return true if a limit is exceeded, and write a message that names the
 * settings to `why`. Each setting must already be within its own range. */
bool config_ring_is_invalid(const struct config *config, char *why,
                            size_t capacity);
bool config_masking_is_invalid(const struct config *config, char *why,
                               size_t capacity);

#endif
