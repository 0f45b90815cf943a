/* exact_copies.h: copies a handler's arguments into exactly sized heap blocks.
 *
 * Each key, each value and each struct that points to them gets a separate
 * block, which is freed as soon as the handler returns. This lets
 * AddressSanitizer catch a handler that reads past the end of an argument, or
 * that keeps a pointer to one. */
#ifndef HOST_EXACT_COPIES_H
#define HOST_EXACT_COPIES_H

#include "dynamo/message.h"
#include "dynamo/program.h"

#include <stddef.h>

enum { EXACT_COPIES_MAX = 64 };

/* The blocks allocated for one handler call. Zero-initialise before use. */
struct exact_copies {
    void *blocks[EXACT_COPIES_MAX];
    size_t count;
};

const struct message *copy_message(struct exact_copies *copies,
                                   struct message message);
const struct request *copy_request(struct exact_copies *copies,
                                   struct request request);
const struct config *copy_config(struct exact_copies *copies,
                                 struct config config);

/* Frees all the blocks. */
void exact_copies_free(struct exact_copies *copies);

#endif
