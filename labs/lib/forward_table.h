/* forward_table.h: the parts of forwards.c that only the library uses. */
#ifndef LIB_FORWARD_TABLE_H
#define LIB_FORWARD_TABLE_H

#include "lib/forwards.h"

/* A zeroed table is ready to use. */
struct forward_table {
    struct forward_sender *senders;
};

/* Frees the table's memory. The numbers in the store remain. */
void forward_table_clear(struct forward_table *table);

#endif
