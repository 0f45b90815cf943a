/* md5_count.c: see md5_count.h. */
#include "md5_count.h"

#include "dynamo/hash.h"

struct digest host_md5(struct slice bytes);

static uint64_t calls;

uint64_t md5_count(void)
{
    return calls;
}

struct digest host_md5(struct slice bytes)
{
    calls++;
    return md5(bytes);
}
