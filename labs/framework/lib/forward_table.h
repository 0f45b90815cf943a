/* forward_table.h: the parts of forwards.c that only the library uses. */
#ifndef LIB_FORWARD_TABLE_H
#define LIB_FORWARD_TABLE_H

#include "lib/forwards.h"

/* A zeroed table is ready to use. */
struct forward_table {
    struct forward_sender *senders;
};

/* Frees the in-memory table. The stored operation numbers are not deleted. */
void forward_table_clear(struct forward_table *table);

#endif
