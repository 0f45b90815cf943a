#include "runtime/positions.h"

#include "dynamo/bytes.h"

#include <string.h>

static int compare(const struct sync_position *a, const struct sync_position *b)
{
    return memcmp(a, b, offsetof(struct sync_position, run));
}

uint32_t position_disk(const struct sync_position *position)
{
    return (uint32_t)bytes_read(position->disk, sizeof position->disk);
}

static uint64_t counter_of(const struct sync_position *position)
{
    return bytes_read(position->counter, sizeof position->counter);
}

/* Raises each field of *position that is lower than the given value. */
static void raise_to(struct sync_position *position, uint32_t disk,
                     uint64_t counter)
{
    if (position_disk(position) < disk)
        bytes_write(position->disk, sizeof position->disk, disk);
    if (counter_of(position) < counter)
        bytes_write(position->counter, sizeof position->counter, counter);
}

const struct sync_position *positions_own(const struct positions *positions)
{
    return &positions->of[positions->self].direct;
}

void positions_advance(struct positions *positions)
{
    struct sync_position *const own = &positions->of[positions->self].direct;

    raise_to(own, 0, counter_of(own) + POSITION_STEP);
    positions->changes++;
}

void positions_skip(struct positions *positions, uint64_t minimum,
                    uint64_t distance)
{
    struct known_positions *const own = &positions->of[positions->self];

    raise_to(&own->direct, position_disk(&own->relayed),
             counter_of(&own->relayed));
    raise_to(&own->direct, 0, minimum);
    positions->floor = counter_of(&own->direct) + distance;
    raise_to(&own->direct, 0, positions->floor);
    own->relayed = (struct sync_position){};
}

void positions_begin_run(struct positions *positions, uint32_t disk,
                         uint64_t run)
{
    struct sync_position *const own = &positions->of[positions->self].direct;

    if (positions->end_count == RUNS_MAX)
        memmove(positions->ends, positions->ends + 1,
                --positions->end_count * sizeof *own);
    if (position_disk(own) != 0)
        positions->ends[positions->end_count++] = *own;
    raise_to(own, disk, 0);
    bytes_write(own->run, sizeof own->run, run);
    positions_advance(positions);
}

static bool run_includes(const struct sync_position *end,
                         const struct sync_position *position)
{
    return memcmp(end->run, position->run, sizeof end->run) == 0 &&
           compare(position, end) <= 0;
}

bool positions_include(const struct positions *positions,
                       const struct sync_position *position)
{
    if (run_includes(positions_own(positions), position))
        return true;
    for (size_t i = 0; i < positions->end_count; i++)
        if (run_includes(&positions->ends[i], position))
            return true;
    /* The position may be from a run that has been forgotten. */
    return positions->end_count == RUNS_MAX &&
           compare(position, &positions->ends[0]) < 0;
}

static void keep_later(struct positions *positions, struct sync_position *known,
                       const struct sync_position *reported)
{
    if (compare(reported, known) <= 0)
        return;
    *known = *reported;
    positions->changes++;
}

/* Returns true if this node's identifiers are known to differ from those that
 * it used at `position`. */
static bool is_superseded(const struct positions *positions,
                          const struct sync_position *position)
{
    const uint32_t own_disk = position_disk(positions_own(positions));

    if (positions->floor == 0)
        return position_disk(position) < own_disk;
    return position_disk(position) <= own_disk &&
           counter_of(position) < positions->floor;
}

void positions_check_own(struct positions *positions,
                         const struct sync_position *reported)
{
    if (is_superseded(positions, reported) ||
        positions_include(positions, reported))
        return;
    raise_to(&positions->of[positions->self].relayed, position_disk(reported),
             counter_of(reported));
    positions->changes++;
}

bool positions_show_old_copy(const struct positions *positions)
{
    return position_disk(&positions->of[positions->self].relayed) != 0;
}

void positions_list(const struct positions *positions,
                    struct sync_position *list)
{
    for (size_t id = 1; id <= positions->node_count; id++) {
        const struct known_positions *const known = &positions->of[id];

        list[id - 1] = compare(&known->relayed, &known->direct) > 0
                           ? known->relayed
                           : known->direct;
    }
}

void positions_merge(struct positions *positions, node_id peer,
                     const struct sync_position *list)
{
    for (node_id id = 1; id <= positions->node_count; id++) {
        struct known_positions *const known = &positions->of[id];

        if (id == positions->self)
            positions_check_own(positions, &list[id - 1]);
        else
            keep_later(positions, id == peer ? &known->direct : &known->relayed,
                       &list[id - 1]);
    }
}

void positions_forget_reports(struct positions *positions)
{
    const struct sync_position own = positions->of[positions->self].direct;

    memset(positions->of, 0, sizeof positions->of);
    positions->of[positions->self].direct = own;
    positions->changes++;
}
