/* forwards.c: deduplicates forwarded puts, so that each runs at most once.
 *
 * Running a retransmitted put again would create a second version of the same
 * write. A table in memory alone would allow that after a crash, so each
 * sender's highest operation number is also stored, under "o" followed by the
 * sender's 4-byte ID. After a restart, puts up to that number are reported as
 * forgotten instead of new. */
#include "forward_table.h"

#include "dynamo/bytes.h"
#include "dynamo/coordinator.h"

#include <assert.h>
#include <stdlib.h>

enum { SENDER_KEY_SIZE = 5 };

struct forward {
    uint64_t number;
    bool done;
    int code;
};

struct forward_sender {
    struct forward_sender *next;
    node_id node;
    /* Puts with numbers up to `floor` may have arrived before a crash, or have
     * been evicted from `kept`. */
    uint64_t floor, highest;
    struct forward kept[FORWARDS_KEPT];
    size_t count;
};

static struct slice sender_key(node_id node, uint8_t *buffer)
{
    buffer[0] = 'o';
    bytes_write(buffer + 1, SENDER_KEY_SIZE - 1, node);
    return (struct slice){buffer, SENDER_KEY_SIZE};
}

/* If the record is corrupt, any put may have been executed. */
static uint64_t load_highest(struct env *env, node_id node)
{
    uint8_t key[SENDER_KEY_SIZE];
    struct slice bytes;

    if (env_get(env, sender_key(node, key), &bytes) != DYN_OK)
        return 0;
    return bytes.size == 8 ? bytes_read(bytes.data, 8) : UINT64_MAX;
}

static int save_highest(struct env *env, struct forward_id id)
{
    uint8_t key[SENDER_KEY_SIZE], bytes[8];

    bytes_write(bytes, sizeof bytes, id.number);
    return env_put(env, sender_key(id.node, key),
                   (struct slice){bytes, sizeof bytes});
}

static struct forward_sender *find_sender(struct forward_table *table,
                                          node_id node)
{
    struct forward_sender *sender = table->senders;

    while (sender != NULL && sender->node != node)
        sender = sender->next;
    return sender;
}

static struct forward *find_forward(struct forward_sender *sender,
                                    uint64_t number)
{
    for (size_t i = 0; sender != NULL && i < sender->count; i++)
        if (sender->kept[i].number == number)
            return &sender->kept[i];
    return NULL;
}

static struct forward *lowest(struct forward_sender *sender)
{
    struct forward *found = &sender->kept[0];

    assert(sender->count > 0);
    for (size_t i = 1; i < sender->count; i++)
        if (sender->kept[i].number < found->number)
            found = &sender->kept[i];
    return found;
}

enum forward_state forwards_lookup(struct forward_table *table, struct env *env,
                                   struct forward_id id, int *code)
{
    struct forward_sender *sender = find_sender(table, id.node);
    const struct forward *forward = find_forward(sender, id.number);
    uint64_t floor;

    if (forward != NULL && forward->done) {
        *code = forward->code;
        return FORWARD_DONE;
    }
    if (forward != NULL)
        return FORWARD_RUNNING;
    floor = sender == NULL ? load_highest(env, id.node) : sender->floor;
    return id.number > floor ? FORWARD_NEW : FORWARD_FORGOTTEN;
}

int forwards_begin(struct forward_table *table, struct env *env,
                   struct forward_id id)
{
    struct forward_sender *sender = find_sender(table, id.node);
    struct forward *slot;

    if (sender == NULL) {
        sender = calloc(1, sizeof *sender);
        if (sender == NULL)
            return DYN_ENOMEM;
        sender->node = id.node;
        sender->floor = sender->highest = load_highest(env, id.node);
        sender->next = table->senders;
        table->senders = sender;
    }
    if (id.number > sender->highest) {
        const int rv = save_highest(env, id);

        if (rv != DYN_OK)
            return rv;
        sender->highest = id.number;
    }
    assert(sender->count <= FORWARDS_KEPT);
    slot = sender->count < FORWARDS_KEPT ? &sender->kept[sender->count++]
                                         : lowest(sender);
    *slot = (struct forward){.number = id.number};
    /* A full table has no room for numbers below its lowest entry. */
    if (sender->count == FORWARDS_KEPT)
        sender->floor = lowest(sender)->number;
    /* After a crash, `highest` becomes the floor, so it must cover all puts. */
    assert(id.number <= sender->highest && sender->floor <= sender->highest);
    return DYN_OK;
}

void forwards_end(struct forward_table *table, struct forward_id id, int code)
{
    struct forward *forward =
        find_forward(find_sender(table, id.node), id.number);

    if (forward != NULL && !forward->done) {
        forward->done = true;
        forward->code = code;
    }
}

void forward_table_clear(struct forward_table *table)
{
    while (table->senders != NULL) {
        struct forward_sender *sender = table->senders;

        table->senders = sender->next;
        free(sender);
    }
}
