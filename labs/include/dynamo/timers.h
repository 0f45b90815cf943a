/* timers.h: the timer kinds that the lab 4 node uses in addition to the
 * coordinator's timers. The timers are set in labs/lab4-failure/dynamo_node.c.
 * Failure reports and trace pages show them by name. */
#ifndef DYNAMO_TIMERS_H
#define DYNAMO_TIMERS_H

enum {
    TIMER_PROBE = 1000, /* part A: probe suspected nodes */
    TIMER_HANDOFF,      /* part C: send hints to their owners */
    TIMER_SYNC,         /* part E: compare Merkle trees with another replica */
    TIMER_GOSSIP,       /* part F: exchange views with another node */
    TIMER_MOVE,         /* part F: hand off keys whose owners have changed */
    TIMER_READ,         /* part F: retry reads of keys that are being moved */
    TIMER_TREES         /* part E: continue rebuilding the Merkle trees */
};

#endif
