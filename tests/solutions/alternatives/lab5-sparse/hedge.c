/* hedge.c: an implementation that keeps the reads in an array sorted by number.
 * Reads that may still be hedged are also in a heap, ordered by due time and
 * number. Recording a latency may allocate memory, so a reply can fail with
 * DYN_ENOMEM. In that case neither histogram is changed. */
#include "dynamo/hedge.h"

#include "dynamo/err.h"

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

enum state { UNASKED, ASKED, ANSWERED };

struct entry {
    uint64_t number, from_us;
    uint32_t name[2];
    enum state state[2];
};

struct alarm {
    uint64_t at_us, number;
};

struct hedge {
    uint32_t per_million, budget;
    uint64_t first_us;
    uint64_t begun;
    uint64_t saved; /* credit, in thousandths of a hedged request */
    struct entry *table;
    size_t entries, table_room;
    struct alarm *heap;
    size_t alarms, heap_room;
    uint32_t quickest;
    bool has_quickest;
    struct histogram *all, *ones;
};

int hedge_open(struct hedge **hedge, const struct hedge_config *config)
{
    struct hedge *made;

    if (hedge == NULL || config == NULL)
        return DYN_EINVAL;
    if (config->per_million > 1000000 || config->budget > 1000 ||
        config->first_us > HEDGE_US_MAX)
        return DYN_EINVAL;
    made = malloc(sizeof *made);
    if (made == NULL)
        return DYN_ENOMEM;
    *made = (struct hedge){.per_million = config->per_million,
                           .budget = config->budget,
                           .first_us = config->first_us};
    if (histogram_open(&made->all) != DYN_OK ||
        histogram_open(&made->ones) != DYN_OK) {
        hedge_close(made);
        return DYN_ENOMEM;
    }
    *hedge = made;
    return DYN_OK;
}

void hedge_close(struct hedge *hedge)
{
    if (hedge == NULL)
        return;
    free(hedge->table);
    free(hedge->heap);
    histogram_close(hedge->all);
    histogram_close(hedge->ones);
    free(hedge);
}

/* ---- The table ---- */

static size_t place_of(const struct hedge *hedge, uint64_t number)
{
    size_t from = 0, to = hedge->entries;

    while (from < to) {
        size_t half = from + (to - from) / 2;

        if (hedge->table[half].number < number)
            from = half + 1;
        else
            to = half;
    }
    return from;
}

static struct entry *entry_of(const struct hedge *hedge, uint64_t number)
{
    size_t place = place_of(hedge, number);

    return place < hedge->entries && hedge->table[place].number == number
               ? &hedge->table[place]
               : NULL;
}

static void strike(struct hedge *hedge, struct entry *entry)
{
    size_t after = hedge->entries - (size_t)(entry - hedge->table) - 1;

    memmove(entry, entry + 1, after * sizeof *entry);
    hedge->entries--;
}

/* ---- The heap ---- */

static bool sooner(struct alarm one, struct alarm other)
{
    if (one.at_us != other.at_us)
        return one.at_us < other.at_us;
    return one.number < other.number;
}

static void exchange(struct alarm *one, struct alarm *other)
{
    struct alarm kept = *one;

    *one = *other;
    *other = kept;
}

static void push(struct hedge *hedge, struct alarm alarm)
{
    struct alarm *heap = hedge->heap;
    size_t at = hedge->alarms++;

    heap[at] = alarm;
    for (; at > 0 && sooner(heap[at], heap[(at - 1) / 2]); at = (at - 1) / 2)
        exchange(&heap[at], &heap[(at - 1) / 2]);
}

static void drop_top(struct hedge *hedge)
{
    struct alarm *heap = hedge->heap;
    size_t at = 0, best = 0;

    heap[0] = heap[--hedge->alarms];
    do {
        at = best;
        for (size_t below = 2 * at + 1;
             below <= 2 * at + 2 && below < hedge->alarms; below++)
            if (sooner(heap[below], heap[best]))
                best = below;
        exchange(&heap[at], &heap[best]);
    } while (best != at);
}

/* Returns whether the read can still be hedged. */
static bool may_ask(const struct entry *entry)
{
    return entry != NULL && entry->state[0] == ASKED &&
           entry->state[1] == UNASKED;
}

static void drop_stale(struct hedge *hedge)
{
    while (hedge->alarms > 0 &&
           !may_ask(entry_of(hedge, hedge->heap[0].number)))
        drop_top(hedge);
}

/* ---- Reads ---- */

static int make_room(struct hedge *hedge)
{
    if (hedge->entries == hedge->table_room) {
        size_t room = 2 * hedge->table_room + 4;
        struct entry *table =
            realloc(hedge->table, room * sizeof *hedge->table);

        if (table == NULL)
            return DYN_ENOMEM;
        hedge->table = table;
        hedge->table_room = room;
    }
    if (hedge->alarms == hedge->heap_room) {
        size_t room = 2 * hedge->heap_room + 4;
        struct alarm *heap = realloc(hedge->heap, room * sizeof *hedge->heap);

        if (heap == NULL)
            return DYN_ENOMEM;
        hedge->heap = heap;
        hedge->heap_room = room;
    }
    return DYN_OK;
}

int hedge_begin(struct hedge *hedge, uint64_t now_us, const uint32_t *replicas,
                size_t count, uint64_t *read)
{
    struct entry *entry;
    uint64_t wait_us;
    int code;

    if (hedge == NULL || replicas == NULL || read == NULL || count == 0 ||
        count > HEDGE_REPLICAS_MAX)
        return DYN_EINVAL;
    if (count >= 2 && replicas[0] == replicas[1])
        return DYN_EINVAL;
    wait_us = hedge->first_us;
    code = make_room(hedge);
    if (code == DYN_OK && histogram_count(hedge->ones) >= HEDGE_LEARNED)
        code = histogram_percentile(hedge->ones, hedge->per_million, &wait_us);
    if (code != DYN_OK)
        return code;
    entry = &hedge->table[hedge->entries++];
    *entry = (struct entry){.number = hedge->begun++,
                            .from_us = now_us,
                            .name = {replicas[0], replicas[0]},
                            .state = {ASKED, ANSWERED}};
    if (count >= 2) {
        entry->name[1] = replicas[1];
        entry->state[1] = UNASKED;
        push(hedge, (struct alarm){now_us + wait_us, entry->number});
    }
    hedge->saved += hedge->budget;
    if (hedge->saved > HEDGE_CREDIT)
        hedge->saved = HEDGE_CREDIT;
    *read = entry->number;
    return DYN_OK;
}

int hedge_next(const struct hedge *hedge, uint64_t *at_us)
{
    /* Dropping stale heap entries has no visible effect, so it is safe to cast
     * away const. */
    struct hedge *mine = (struct hedge *)(uintptr_t)hedge;

    if (hedge == NULL || at_us == NULL)
        return DYN_EINVAL;
    drop_stale(mine);
    if (hedge->alarms == 0 || hedge->saved < 1000)
        return DYN_ENOENT;
    *at_us = hedge->heap[0].at_us;
    return DYN_OK;
}

int hedge_due(struct hedge *hedge, uint64_t now_us, uint64_t *read,
              uint32_t *replica)
{
    struct entry *entry;
    uint64_t at_us;

    if (hedge == NULL || read == NULL || replica == NULL)
        return DYN_EINVAL;
    if (hedge_next(hedge, &at_us) != DYN_OK || at_us > now_us)
        return DYN_ENOENT;
    entry = entry_of(hedge, hedge->heap[0].number);
    drop_top(hedge);
    entry->state[1] = ASKED;
    hedge->saved -= 1000;
    *read = entry->number;
    *replica = entry->name[1];
    return DYN_OK;
}

/* Creates a copy of a histogram with one additional request. */
static int with(const struct histogram *histogram, uint64_t us,
                struct histogram **copy)
{
    int code = histogram_open(copy);

    if (code != DYN_OK)
        return code;
    code = histogram_merge(*copy, histogram);
    if (code == DYN_OK)
        code = histogram_record(*copy, us, 1);
    if (code != DYN_OK)
        histogram_close(*copy);
    return code;
}

/* Records a latency in the selected histograms. On failure, neither histogram
 * is changed. */
static int record(struct hedge *hedge, uint64_t us, bool all, bool ones)
{
    struct histogram *copy = NULL;
    int code = DYN_OK;

    if (ones)
        code = with(hedge->ones, us, &copy);
    if (code != DYN_OK)
        return code;
    if (all)
        code = histogram_record(hedge->all, us, 1);
    if (code != DYN_OK) {
        if (ones)
            histogram_close(copy);
        return code;
    }
    if (ones) {
        histogram_close(hedge->ones);
        hedge->ones = copy;
    }
    return DYN_OK;
}

static bool is_answered(const struct entry *entry)
{
    /* For a read with one replica, the unused second slot is marked ANSWERED
     * and must be ignored here. */
    return entry->state[0] == ANSWERED ||
           (entry->state[1] == ANSWERED && entry->name[1] != entry->name[0]);
}

int hedge_answered(struct hedge *hedge, uint64_t read, uint32_t replica,
                   uint64_t now_us)
{
    struct entry *entry;
    bool is_first;
    int code, by;

    if (hedge == NULL)
        return DYN_EINVAL;
    entry = entry_of(hedge, read);
    if (entry == NULL)
        return DYN_ENOENT;
    by = entry->name[0] == replica ? 0 : 1;
    if (entry->name[by] != replica || entry->state[by] != ASKED)
        return DYN_ENOENT;
    is_first = !is_answered(entry);
    code = record(hedge, now_us - entry->from_us, is_first, by == 0);
    if (code != DYN_OK)
        return code;
    if (is_first) {
        hedge->quickest = replica;
        hedge->has_quickest = true;
    }
    entry->state[by] = ANSWERED;
    if (entry->state[0] != ASKED && entry->state[1] != ASKED)
        strike(hedge, entry);
    return DYN_OK;
}

int hedge_give_up(struct hedge *hedge, uint64_t read, uint64_t now_us)
{
    struct entry *entry;
    int code;

    if (hedge == NULL)
        return DYN_EINVAL;
    entry = entry_of(hedge, read);
    if (entry == NULL)
        return DYN_ENOENT;
    code = record(hedge, now_us - entry->from_us, !is_answered(entry),
                  entry->state[0] != ANSWERED);
    if (code == DYN_OK)
        strike(hedge, entry);
    return code;
}

/* ---- Statistics ---- */

int hedge_coordinator(const struct hedge *hedge, uint32_t *replica)
{
    if (hedge == NULL || replica == NULL)
        return DYN_EINVAL;
    if (!hedge->has_quickest)
        return DYN_ENOENT;
    *replica = hedge->quickest;
    return DYN_OK;
}

const struct histogram *hedge_latency(const struct hedge *hedge)
{
    return hedge != NULL ? hedge->all : NULL;
}

const struct histogram *hedge_first(const struct hedge *hedge)
{
    return hedge != NULL ? hedge->ones : NULL;
}
