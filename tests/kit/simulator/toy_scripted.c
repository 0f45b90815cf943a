/* toy_scripted.c: implements toy_scripted.h. */
#include "toy_scripted.h"

#include "dynamo/err.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct deferred { /* a script that runs when a timer fires */
    struct deferred *next;
    timer_id timer;
    node_id from;
    request_id request;
    uint64_t ms;
    bool repeats;
    size_t size;
    uint8_t script[];
};

struct node {
    node_id self;
    uint64_t count;
    struct deferred *waiting; /* a linked list, owned by the node */
    void *leaked;
};

/* The context in which a script runs. */
struct run {
    struct node *node;
    struct env *env;
    node_id from;
    request_id request;
};

static void run_script(const struct run *run, struct slice script);

/* ---- Script parsing ---- */

static struct slice text(const char *string)
{
    return (struct slice){(const uint8_t *)string, strlen(string)};
}

static void skip(struct slice *in, size_t size)
{
    in->data += size;
    in->size -= size;
}

static struct slice word(struct slice *in)
{
    struct slice found = {NULL, 0};

    while (in->size > 0 && in->data[0] == ' ')
        skip(in, 1);
    found.data = in->data;
    while (in->size > 0 && in->data[0] != ' ') {
        skip(in, 1);
        found.size++;
    }
    return found;
}

static uint64_t number(struct slice *in)
{
    struct slice digits = word(in);
    uint64_t value = 0;

    for (size_t i = 0; i < digits.size; i++)
        value = value * 10 + (uint64_t)(digits.data[i] - '0');
    return value;
}

static struct slice rest(struct slice *in)
{
    while (in->size > 0 && in->data[0] == ' ')
        skip(in, 1);
    return *in;
}

/* Returns the rest of a step without its enclosing braces. */
static struct slice block(struct slice *in)
{
    struct slice found = rest(in);

    if (found.size < 2)
        return (struct slice){NULL, 0};
    return (struct slice){found.data + 1, found.size - 2};
}

/* Removes the first step from a script and returns it. A step ends at the first
 * ';' that is not inside braces. */
static struct slice step(struct slice *script)
{
    struct slice found = {script->data, 0};
    int depth = 0;

    while (found.size < script->size) {
        uint8_t byte = script->data[found.size];

        if (byte == ';' && depth == 0)
            break;
        depth += (byte == '{') - (byte == '}');
        found.size++;
    }
    skip(script, found.size < script->size ? found.size + 1 : found.size);
    while (found.size > 0 && found.data[0] == ' ')
        skip(&found, 1);
    return found;
}

static bool is(struct slice a, const char *name)
{
    return a.size == strlen(name) && memcmp(a.data, name, a.size) == 0;
}

/* ---- Steps ---- */

static void send_message(const struct run *run, node_id to, int kind,
                         uint64_t counter, struct slice value)
{
    struct message message = {.kind = (enum message_kind)kind,
                              .operation = run->request,
                              .key = text("k"),
                              .version = {counter, run->node->self},
                              .value = value};

    env_send(run->env, to, &message);
}

static void reply(const struct run *run, struct slice value, size_t count)
{
    static const struct slice nothing[REPLY_VALUES_MAX + 1];
    struct reply response = {.code = DYN_OK, .values = &value, .count = count};

    if (count > 1)
        response.values = nothing;
    env_reply(run->env, run->request, &response);
}

static void defer(const struct run *run, uint64_t ms, bool repeats,
                  struct slice script)
{
    struct deferred *it = malloc(sizeof *it + script.size);

    if (it == NULL)
        return;
    it->next = run->node->waiting;
    it->from = run->from;
    it->request = run->request;
    it->ms = ms;
    it->repeats = repeats;
    it->size = script.size;
    if (script.size > 0)
        memcpy(it->script, script.data, script.size);
    it->timer = env_timer(run->env, ms, repeats ? 2 : 1, run->request);
    run->node->waiting = it;
}

static void dump(struct env *env)
{
    char line[400];
    size_t size = 0;
    struct slice key = {NULL, 0}, value;

    line[0] = '\0';
    while (size < sizeof line && env_next(env, key, &key, &value) == DYN_OK)
        if (!is(key, "boot"))
            size += (size_t)snprintf(line + size, sizeof line - size,
                                     "%s%.*s=%.*s", size > 0 ? " " : "",
                                     (int)key.size, (const char *)key.data,
                                     (int)value.size, (const char *)value.data);
    env_note(env, "holds %s", line);
}

static void note(struct env *env, struct slice remark)
{
    env_note(env, "%.*s", (int)remark.size, (const char *)remark.data);
}

static void note_number(struct env *env, const char *name, uint64_t value)
{
    env_note(env, "%s %llu", name, (unsigned long long)value);
}

/* Runs a step that takes no arguments. These steps either log some state or
 * deliberately violate a rule. */
static void run_simple_step(const struct run *run, struct slice name)
{
    struct env *env = run->env;

    if (is(name, "count"))
        note_number(env, "count", ++run->node->count);
    else if (is(name, "now"))
        note_number(env, "now", env_now_ms(env));
    else if (is(name, "random"))
        note_number(env, "random", env_random(env, 1u << 30));
    else if (is(name, "dump"))
        dump(env);
    else if (is(name, "garble"))
        reply(run, text(""), REPLY_VALUES_MAX + 1);
    else if (is(name, "forget"))
        run->node->leaked = malloc(1);
}

static void put(struct env *env, struct slice *in)
{
    struct slice key = word(in);

    (void)env_put(env, key, rest(in));
}

static void send_any_kind(const struct run *run, struct slice *in)
{
    uint64_t to = number(in), kind = number(in), version = number(in);

    send_message(run, (node_id)to, (int)kind, version, rest(in));
}

/* Runs a step that contains a nested script. Returns false if `name` is not
 * such a step. */
static bool run_nested_step(const struct run *run, struct slice name,
                            struct slice *in)
{
    uint64_t count;

    if (is(name, "back")) {
        send_message(run, run->from, MESSAGE_STORE, 0, block(in));
        return true;
    }
    if (!is(name, "send") && !is(name, "timer") && !is(name, "every") &&
        !is(name, "times"))
        return false;
    count = number(in);
    if (is(name, "send"))
        send_message(run, (node_id)count, MESSAGE_STORE, 0, block(in));
    else if (is(name, "times"))
        for (uint64_t i = 0; i < count; i++)
            run_script(run, block(in));
    else
        defer(run, count, is(name, "every"), block(in));
    return true;
}

static void run_step(const struct run *run, struct slice in)
{
    struct slice name = word(&in);

    if (run_nested_step(run, name, &in))
        return;
    if (is(name, "put"))
        put(run->env, &in);
    else if (is(name, "del"))
        (void)env_delete(run->env, word(&in));
    else if (is(name, "reply"))
        reply(run, rest(&in), rest(&in).size > 0 ? 1 : 0);
    else if (is(name, "note"))
        note(run->env, rest(&in));
    else if (is(name, "say"))
        send_any_kind(run, &in);
    else if (is(name, "cancel"))
        env_cancel(run->env, number(&in));
    else
        run_simple_step(run, name);
}

/* The recursion depth is bounded by the nesting of the tests' scripts. */
static void run_script(const struct run *run, struct slice script)
{
    while (script.size > 0)
        run_step(run, step(&script));
}

/* ---- The program ---- */

static int scripted_open(struct node **node, const struct config *config,
                         struct env *env)
{
    struct node *it;
    struct slice script;

    if (config->f > 0)
        return DYN_EINVAL;
    it = calloc(1, sizeof *it);
    if (it == NULL)
        return DYN_ENOMEM;
    it->self = config->self;
    *node = it;
    if (env_get(env, text("boot"), &script) == DYN_OK)
        run_script(&(struct run){it, env, it->self, 0}, script);
    return DYN_OK;
}

static void scripted_request(struct node *node, struct env *env,
                             request_id request, const struct request *req)
{
    struct run run = {node, env, node->self, request};
    struct slice value = {NULL, 0};

    if (req->kind == REQUEST_PUT)
        run_script(&run, req->value);
    else
        reply(&run, value, env_get(env, req->key, &value) == DYN_OK ? 1 : 0);
}

static void scripted_message(struct node *node, struct env *env, node_id from,
                             const struct message *message)
{
    struct run run = {node, env, from, message->operation};

    if (message->kind == MESSAGE_STORE)
        run_script(&run, message->value);
}

static void scripted_timer(struct node *node, struct env *env, timer_id timer,
                           int, uint64_t)
{
    struct deferred **at = &node->waiting, *it;

    while (*at != NULL && (*at)->timer != timer)
        at = &(*at)->next;
    it = *at;
    if (it == NULL) /* the simulator fired an unknown timer */
        env_note(env, "unknown timer");
    if (it == NULL)
        return;
    *at = it->next;
    run_script(&(struct run){node, env, it->from, it->request},
               (struct slice){it->script, it->size});
    if (it->repeats)
        defer(&(struct run){node, env, it->from, it->request}, it->ms, true,
              (struct slice){it->script, it->size});
    free(it);
}

static void scripted_close(struct node *node)
{
    while (node != NULL && node->waiting != NULL) {
        struct deferred *it = node->waiting;

        node->waiting = it->next;
        free(it);
    }
    free(node);
}

static void reporter_message(struct node *node, struct env *env, node_id from,
                             const struct message *message)
{
    const struct slice role_key = {(const uint8_t *)"role", 4};
    const struct slice script_key = {(const uint8_t *)"status", 6};
    struct slice role = {(const uint8_t *)"", 0};
    struct message script = {.kind = MESSAGE_STORE};
    char text[80];

    if (message->kind != MESSAGE_ASK_STATUS) {
        scripted_message(node, env, from, message);
        return;
    }
    (void)env_get(env, role_key, &role);
    snprintf(text, sizeof text, "role: %.*s", (int)role.size, role.data);
    env_send(env, from,
             &(struct message){.kind = MESSAGE_STATUS,
                               .value = {(const uint8_t *)text, strlen(text)}});
    if (env_get(env, script_key, &script.value) == DYN_OK)
        scripted_message(node, env, from, &script);
}

const struct program reporter_program = {"reporter",       scripted_open,
                                         scripted_request, reporter_message,
                                         scripted_timer,   scripted_close};

const struct program scripted_program = {"scripted",       scripted_open,
                                         scripted_request, scripted_message,
                                         scripted_timer,   scripted_close};
