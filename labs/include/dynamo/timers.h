/* timers.h: the timer kinds that the lab 4 node uses in addition to the
 * coordinator's timers. The timers are set in labs/lab4-failure/dynamo_node.c.
 * Failure reports and trace pages show them by name. */
#ifndef DYNAMO_TIMERS_H
#define DYNAMO_TIMERS_H

enum {
    TIMER_PROBE = 1000, /* probe suspected nodes */
    TIMER_HANDOFF,      /* send hints to their owners */
    TIMER_SYNC,         /* compare Merkle trees with another replica */
    TIMER_GOSSIP,       /* exchange views with another node */
    TIMER_MOVE,         /* hand off keys whose owners have changed */
    TIMER_READ,         /* retry reads of keys that are being moved */
    TIMER_TREES         /* continue rebuilding the Merkle trees */
};

#endif
