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

void positions_advance(struct positions *positions)
{
    struct sync_position *const own = &positions->of[positions->self].direct;

    bytes_write(own->syncs, sizeof own->syncs,
                bytes_read(own->syncs, sizeof own->syncs) + 1);
    positions->changes++;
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
    bytes_write(own->disk, sizeof own->disk, disk);
    bytes_write(own->run, sizeof own->run, run);
    positions_advance(positions);
}

static bool run_includes(const struct sync_position *end,
                         const struct sync_position *position)
{
    return memcmp(end->run, position->run, sizeof end->run) == 0 &&
           compare(position, end) <= 0;
}

static bool is_in_history(const struct positions *positions,
                          const struct sync_position *position)
{
    const struct sync_position *const own =
        &positions->of[positions->self].direct;

    if (position_disk(position) < position_disk(own) ||
        run_includes(own, position))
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

void positions_check_own(struct positions *positions,
                         const struct sync_position *reported)
{
    if (!is_in_history(positions, reported))
        keep_later(positions, &positions->of[positions->self].relayed,
                   reported);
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
