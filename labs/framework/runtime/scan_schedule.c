#include "runtime/scan_schedule.h"

/* Within an epoch, the delay between scans is PAUSE_ROUNDS anti-entropy rounds
 * plus PAUSE_FACTOR times the duration of the last scan. */
enum { PAUSE_ROUNDS = 10, PAUSE_FACTOR = 4 };

static bool is_due(const struct scan_schedule *schedule, uint64_t epoch,
                   uint64_t now_ms, bool repair)
{
    const bool needs_result = epoch != 0 && epoch != schedule->verified_epoch;

    if (needs_result && epoch != schedule->epoch)
        return true;
    return (needs_result || repair) && now_ms >= schedule->next_scan_ms;
}

/* An epoch change invalidates the current scan. A repair scan is restarted at
 * most once, because frequent hints could otherwise prevent it from ever
 * reaching the last keys. */
static bool should_abandon(const struct scan_schedule *schedule, uint64_t epoch,
                           bool repair)
{
    return epoch != schedule->epoch &&
           (!repair || (epoch != 0 && !schedule->was_abandoned));
}

bool scan_schedule_next(struct scan_schedule *schedule, uint64_t epoch,
                        uint64_t now_ms, struct scan_step *step)
{
    if (schedule->is_running && should_abandon(schedule, epoch, step->repair)) {
        schedule->is_running = false;
        schedule->was_abandoned = true;
        schedule->epoch = 0;
    }
    step->restart =
        !schedule->is_running && is_due(schedule, epoch, now_ms, step->repair);
    if (step->restart) {
        schedule->is_running = true;
        schedule->steps = 0;
        schedule->epoch = epoch;
    }
    return schedule->is_running;
}

void scan_schedule_record(struct scan_schedule *schedule, enum scan_state state,
                          uint64_t now_ms, uint32_t sync_ms)
{
    schedule->steps++;
    if (state == SCAN_RUNNING)
        return;
    schedule->is_running = schedule->was_abandoned = false;
    schedule->verified_epoch = state == SCAN_COMPLETE ? schedule->epoch : 0;
    schedule->next_scan_ms = now_ms + (uint64_t)PAUSE_ROUNDS * sync_ms +
                             PAUSE_FACTOR * schedule->steps * SCAN_STEP_MS;
}
