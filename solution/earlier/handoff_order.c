/* handoff_order.c: handoff.c, as it is linked into the sales day's simulator.
 *
 * A shop's grade depends on every message of the reference store. Up to edition
 * 5, that store sent the hints of all owners in a single scan. Such a scan can
 * starve a hint, but the days of those editions keep it, so that regrading a
 * class changes nothing. Every other use of this object gets handoff.c. */
#define handoff_look handoff_current_look
#define handoff_take handoff_current_take
/* NOLINTBEGIN(bugprone-suspicious-include) */
#include "../handoff.c"
#include "../provided/handoff_storage.c"
/* NOLINTEND(bugprone-suspicious-include) */
#undef handoff_look
#undef handoff_take

/* Defined in labs/framework/shop/day_store.cc, if that is linked. */
extern bool day_has_single_hint_scan __attribute__((weak));

enum { ALL_OWNERS = 0 }; /* the day has no node with this ID */

/* Returns the single scan, or NULL if each owner has its own. */
static struct scan *single_scan(struct handoff *handoff)
{
    if (&day_has_single_hint_scan == NULL || !day_has_single_hint_scan)
        return NULL;
    if (handoff->scans == NULL &&
        (handoff->scans = malloc(sizeof *handoff->scans)) != NULL)
        *handoff->scans = (struct scan){.owner = ALL_OWNERS};
    return handoff->scans;
}

/* Continues the scan across owners, and skips those that are suspected. */
static void send_to_all(struct handoff *handoff, struct env *env,
                        struct scan *scan)
{
    uint8_t buffer[STORE_KEY_MAX];
    struct slice after = scan->last;
    struct handoff_hint hint;

    while (scan->in_flight < HANDOFF_MOST &&
           handoff_next_hint(env, after, &hint)) {
        if (detector_suspects(handoff->config.detector, hint.owner,
                              env_now_ms(env))) {
            after = handoff_hint_key(hint.owner + 1, (struct slice){0}, buffer);
            continue;
        }
        after = handoff_hint_key(hint.owner, hint.key, scan->buffer);
        scan->last = after;
        scan->in_flight++;
        (void)detector_asked(handoff->config.detector, hint.owner,
                             env_now_ms(env));
        env_send(env, hint.owner,
                 &(struct message){.kind = MESSAGE_MERGE,
                                   .operation = handoff_hint_id(hint.set),
                                   .key = hint.key,
                                   .versions = hint.set});
    }
}

void handoff_look(struct handoff *handoff, struct env *env)
{
    struct scan *const scan = single_scan(handoff);

    if (scan == NULL) {
        handoff_current_look(handoff, env);
        return;
    }
    scan->in_flight = 0;
    send_to_all(handoff, env, scan);
    if (scan->in_flight == 0) {
        scan->last.size = 0;
        send_to_all(handoff, env, scan);
    }
}

bool handoff_take(struct handoff *handoff, struct env *env, node_id from,
                  const struct message *message)
{
    struct scan *const scan = single_scan(handoff);
    uint8_t buffer[STORE_KEY_MAX];
    struct slice set;

    if (scan == NULL || message->kind != MESSAGE_MERGED ||
        env_get(env, handoff_hint_key(from, message->key, buffer), &set) !=
            DYN_OK ||
        handoff_hint_id(set) != message->operation)
        return handoff_current_take(handoff, env, from, message);
    /* This deletes the hint. It sends nothing, since the owner has no scan. */
    (void)handoff_current_take(handoff, env, from, message);
    if (scan->in_flight > 0)
        scan->in_flight--;
    send_to_all(handoff, env, scan);
    return true;
}
