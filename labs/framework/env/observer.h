/* observer.h: lets a host find out which code handles an event and records its
 * effects, so that failure reports can name source lines. */
#ifndef ENV_OBSERVER_H
#define ENV_OBSERVER_H

#include "dynamo/env.h"

struct env_observer {
    /* Called with the address of a function that is about to get the event. */
    void (*on_handler)(uintptr_t address);
    /* Called with an enum effect_kind while the effect is being recorded. */
    void (*on_effect)(int kind);
};

/* Sets the observer, which must outlive the env. Initially there is none. */
void env_observe(struct env *env, const struct env_observer *observer);

void env_report_handler(struct env *env, uintptr_t address);

/* Reports `handler` to the observer, and calls it with the given arguments. */
#define CALL_HANDLER(env, handler, ...)                                        \
    (env_report_handler(env, (uintptr_t)(handler)), (handler)(__VA_ARGS__))

#endif
