/* scan_schedule.h: decides when to scan the keys that this node shares with one
 * peer. replica_audit.h defines epochs. An epoch of 0 means that some node is
 * unreachable or is still moving data, so a scan would prove nothing. */
#ifndef RUNTIME_SCAN_SCHEDULE_H
#define RUNTIME_SCAN_SCHEDULE_H

#include "base/audit_protocol.h"

enum { SCAN_STEP_MS = 100 };

/* With a zeroed schedule, a scan is due immediately. */
struct scan_schedule {
    bool is_running;
    bool was_abandoned;      /* the previous scan did not finish */
    uint64_t steps;          /* number of steps in the current scan */
    uint64_t epoch;          /* the epoch in which the latest scan started */
    uint64_t verified_epoch; /* the last scan's epoch, if it succeeded */
    uint64_t next_scan_ms;
};

/* Returns true if the caller must run *step now, and sets step->restart. */
bool scan_schedule_next(struct scan_schedule *schedule, uint64_t epoch,
                        uint64_t now_ms, struct scan_step *step);

/* Records the result of a scan step. `sync_ms` is the interval between
 * anti-entropy rounds. */
void scan_schedule_record(struct scan_schedule *schedule, enum scan_state state,
                          uint64_t now_ms, uint32_t sync_ms);

#endif
