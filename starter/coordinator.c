/* coordinator.c: Dynamo's get and put operations on N replicas (section 4.5).
 *
 * The interface is specified in dynamo/coordinator.h, and the node callbacks
 * are specified in dynamo/program.h. */
/* Package edition 3. Keep this line. */
#include "dynamo/coordinator.h"

#include "dynamo/err.h"
#include "dynamo/quorum.h"
#include "dynamo/setup.h"
#include "dynamo/surroundings.h" // not needed until lab 4

#include <stdlib.h>

struct node {
    struct config config; // config.members is only valid until open returns
    // Add fields for the ring and the operations in progress.
};

/* ---- Version rules for vector clocks ---- */

static int put_version(struct slice set, const struct vclock *context,
                       node_id node, uint64_t time_ms, struct slice value,
                       struct slice *made)
{
    (void)set;
    (void)context;
    (void)node;
    (void)time_ms;
    (void)value;
    (void)made;
    return DYN_ETODO;
}

static int merge_versions(struct slice a, struct slice b, struct slice *merged)
{
    (void)a;
    (void)b;
    (void)merged;
    return DYN_ETODO;
}

static int read_versions(struct slice set, struct slice **values, size_t *count,
                         struct vclock **context)
{
    (void)set;
    (void)values;
    (void)count;
    (void)context;
    return DYN_ETODO;
}

static const struct version_rules rules = {
    .name = "vclock",
    .put = put_version,
    .merge = merge_versions,
    .read = read_versions,
};

static int node_open(struct node **node, const struct config *config,
                     struct env *env)
{
    int rv = version_rules_written(&rules, env, __FILE_NAME__);

    return rv == DYN_OK ? coordinator_open(node, config, env, &rules) : rv;
}

const struct program vclock_program = {
    .name = "vclock",
    .open = node_open,
    .on_request = coordinator_on_request,
    .on_message = coordinator_on_message,
    .on_timer = coordinator_on_timer,
    .close = coordinator_close,
};

/* ---- Event handlers ---- */

void coordinator_on_request(struct node *node, struct env *env,
                            request_id request, const struct request *asked)
{
    (void)node;
    (void)env;
    (void)request;
    (void)asked;
}

void coordinator_on_message(struct node *node, struct env *env, node_id from,
                            const struct message *message)
{
    (void)node;
    (void)env;
    (void)from;
    (void)message;
}

void coordinator_on_timer(struct node *node, struct env *env, timer_id timer,
                          int kind, uint64_t arg)
{
    (void)node;
    (void)env;
    (void)timer;
    (void)kind;
    (void)arg;
}

void coordinator_close(struct node *node)
{
    (void)node;
}

int coordinator_open(struct node **node, const struct config *config,
                     struct env *env, const struct version_rules *rules)
{
    // dynamo/setup.h has helpers that validate the configuration, build the
    // ring and record which program owns the store.
    (void)node;
    (void)config;
    (void)env;
    (void)rules;
    return DYN_ETODO;
}

/* ---- Lab 4 extensions (surroundings.h); leave unchanged in lab 3 ---- */

void coordinator_surround(struct node *node, const struct surroundings *around)
{
    (void)node;
    (void)around;
}

const struct version_rules *coordinator_rules(const struct node *node)
{
    (void)node;
    return NULL;
}

int coordinator_next(struct node *node, struct env *env, struct slice after,
                     struct slice *key, struct slice *set)
{
    (void)node;
    (void)env;
    (void)after;
    (void)key;
    (void)set;
    return DYN_ETODO;
}

int coordinator_merge(struct node *node, struct env *env, struct slice key,
                      struct slice set, struct slice *held)
{
    (void)node;
    (void)env;
    (void)key;
    (void)set;
    (void)held;
    return DYN_ETODO;
}

int coordinator_drop(struct node *node, struct env *env, struct slice key)
{
    (void)node;
    (void)env;
    (void)key;
    return DYN_ETODO;
}
