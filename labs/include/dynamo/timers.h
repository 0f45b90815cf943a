/* timers.h: the timer kinds that the provided code uses. Failure reports and
 * trace pages show them by name. */
#ifndef DYNAMO_TIMERS_H
#define DYNAMO_TIMERS_H

/* The library's timers, whose argument is an operation's number. */
enum {
    TIMER_PENDING_RETRY = 900, /* pending_set_retry */
    TIMER_PENDING_DEADLINE,    /* pending_set_deadline */
    TIMER_ROUTER               /* check for failed targets, in lab 4 */
};

/* The timers of labs/lab4-failure/dynamo_node.c. */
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
