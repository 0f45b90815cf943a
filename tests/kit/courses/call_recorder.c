/* call_recorder.c: records the calls in a host built with
 * -finstrument-functions, for test_tour.py.
 *
 * Each node appends to the file CALL_LOG. The simulator runs one node at a
 * time, so the log is in execution order. */
#include "dynamo/coordinator.h"

#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

static int log_fd = -1;
static node_id self;

int __real_lockdown(void);

/* A node cannot open files once it is locked down. */
int __wrap_lockdown(void)
{
    log_fd = open(CALL_LOG, O_WRONLY | O_APPEND);
    return __real_lockdown();
}

void __cyg_profile_func_enter(void *function, void *caller)
{
    const uint64_t call[] = {self, (uintptr_t)function};

    if (write(log_fd, call, sizeof call) != sizeof call)
        abort();
}

__typeof__(coordinator_open) __real_coordinator_open;

int __wrap_coordinator_open(struct node **node, const struct config *config,
                            struct env *env, const struct version_rules *rules)
{
    self = config->self;
    return __real_coordinator_open(node, config, env, rules);
}
