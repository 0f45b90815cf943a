/* layer.c: wraps each of a lab's programs so that an optimisation can intercept
 * its events. The macro LAYER_PROGRAMS, defined on the command line, lists the
 * programs. */
#include "layer.h"

#include "dynamo/err.h"

#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>

static const struct program *program;
static struct node *inner;

void layer_pass_on(struct env *env, request_id request,
                   const struct request *details)
{
    program->on_request(inner, env, request, details);
}

uint64_t layer_now_us(const struct env *env)
{
    return env_now_ms(env) * US_IN_MS;
}

void layer_check(int code)
{
    if (code == DYN_OK)
        return;
    fprintf(stderr, "layer: a lab 5 function failed: %s\n",
            dyn_error_name(code));
    abort();
}

void *layer_alloc(size_t size)
{
    void *memory = calloc(1, size);

    layer_check(memory != NULL ? DYN_OK : DYN_ENOMEM);
    return memory;
}

/* ---- Defaults for hooks that an optimisation does not define ---- */

#define WEAK __attribute__((weak))

WEAK void layer_open(const struct program *, const struct config *,
                     struct env *)
{
}

WEAK bool layer_takes_request(struct env *, request_id, const struct request *)
{
    return false;
}

WEAK bool layer_takes_message(struct env *, node_id, const struct message *)
{
    return false;
}

WEAK bool layer_takes_timer(struct env *, int, uint64_t)
{
    return false;
}

WEAK void layer_settle(struct env *)
{
}

WEAK void layer_close(void)
{
}

WEAK void layer_send(struct env *env, node_id to, const struct message *message)
{
    env_send(env, to, message);
}

WEAK void layer_reply(struct env *env, request_id request,
                      const struct reply *reply)
{
    env_reply(env, request, reply);
}

WEAK int layer_get(struct env *env, struct slice key, struct slice *value)
{
    return env_get(env, key, value);
}

WEAK int layer_put(struct env *env, struct slice key, struct slice value)
{
    return env_put(env, key, value);
}

/* ---- The wrapper program ---- */

static int open_layered(const struct program *of, struct node **node,
                        const struct config *config, struct env *env)
{
    int rv;

    program = of;
    layer_open(of, config, env);
    rv = of->open(&inner, config, env);
    if (rv == DYN_OK) {
        *node = inner;
        layer_settle(env);
    }
    return rv;
}

static void on_request(struct node *node, struct env *env, request_id request,
                       const struct request *details)
{
    if (!layer_takes_request(env, request, details))
        program->on_request(node, env, request, details);
    layer_settle(env);
}

static void on_message(struct node *node, struct env *env, node_id from,
                       const struct message *message)
{
    if (!layer_takes_message(env, from, message))
        program->on_message(node, env, from, message);
    layer_settle(env);
}

static void on_timer(struct node *node, struct env *env, timer_id timer,
                     int kind, uint64_t arg)
{
    if (!layer_takes_timer(env, kind, arg))
        program->on_timer(node, env, timer, kind, arg);
    layer_settle(env);
}

static void close_layered(struct node *node)
{
    program->close(node);
    layer_close();
}

#define LAYERED(of)                                                            \
    static int open_##of(struct node **node, const struct config *config,      \
                         struct env *env)                                      \
    {                                                                          \
        return open_layered(&of##_program, node, config, env);                 \
    }                                                                          \
    static const struct program layered_##of = {.name = #of,                   \
                                                .open = open_##of,             \
                                                .on_request = on_request,      \
                                                .on_message = on_message,      \
                                                .on_timer = on_timer,          \
                                                .close = close_layered};
LAYER_PROGRAMS
#undef LAYERED

extern const struct program *const lab_programs[];

#define LAYERED(of) &layered_##of,
const struct program *const lab_programs[] = {LAYER_PROGRAMS NULL};
