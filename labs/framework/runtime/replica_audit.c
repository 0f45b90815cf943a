#define _GNU_SOURCE
#include "runtime/replica_audit.h"

#include "dynamo/bytes.h"
#include "runtime/log.h"
#include "runtime/scan_schedule.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum {
    REPORT_MS = 1000,  /* an unchanged report is repeated at this interval */
    SILENCE_MS = 5000, /* a report expires if its node is silent this long */
    QUERY_MS = 1000,   /* query timeout, which also expires the peer's report */
};

/* On the wire, AUDIT_REPORT is followed by these fields, in big-endian. */
struct report {
    uint64_t generation;     /* 0 while the node has hints or is moving keys */
    uint64_t verified_epoch; /* 0 unless all of its scans have succeeded */
    uint64_t query;          /* if nonzero, the receiver must reply */
    uint64_t answered_query; /* nonzero in such a reply */
};

enum { REPORT_SIZE = 1 + sizeof(struct report) };

/* Audit state for one configured node (a peer or the local node). */
struct audited_node {
    node_id id;
    bool is_member;
    uint64_t connection; /* the schedule applies to this connection */
    struct scan_schedule schedule;
    struct report received, sent;
    uint64_t heard_ms, sent_ms; /* 0 means never */
    uint64_t answered_query;    /* the highest so far */
    uint64_t query_deadline_ms; /* 0 unless a query is unanswered */
};

struct replica_audit {
    struct audit_setup setup;
    const struct config *config;
    uint64_t first_generation; /* random, so that a restart changes it */
    uint64_t epoch;            /* 0 unless every participant has a generation */
    uint64_t query;            /* the latest that this node has sent */
    bool is_mix_logged;
    struct buffer scratch;
    struct audited_node *self;
    size_t count;
    struct audited_node nodes[];
};

static uint64_t now_ms(const struct replica_audit *audit)
{
    return uv_now(audit->setup.loop);
}

static struct audited_node *find_node(struct replica_audit *audit, node_id id)
{
    for (size_t i = 0; i < audit->count; i++)
        if (audit->nodes[i].id == id)
            return &audit->nodes[i];
    return NULL;
}

/* ---- The peers' code, which can differ only among standalone nodes ---- */

static struct digest code_of(const struct replica_audit *audit, node_id id)
{
    return audit->setup.folder->links[id].code.antientropy;
}

static bool has_other_code(const struct replica_audit *audit, node_id id)
{
    return audit->setup.folder != NULL &&
           fingerprints_differ(code_of(audit, id),
                               code_of(audit, audit->config->self));
}

/* A protocol may stall on a peer that does not speak it, so a single such peer
 * switches on the repair for all peers. */
static bool is_mixed(const struct replica_audit *audit)
{
    for (size_t i = 0; i < audit->count; i++)
        if (has_other_code(audit, audit->nodes[i].id))
            return true;
    return false;
}

/* ---- The epoch ---- */

static bool is_silent(const struct replica_audit *audit,
                      const struct audited_node *node)
{
    return node != audit->self &&
           (node->heard_ms == 0 ||
            now_ms(audit) - node->heard_ms >= SILENCE_MS);
}

/* A node that has left the ring may still hold keys, so it is audited while it
 * responds. After that it is ignored, as it may have failed permanently. */
static bool is_participant(const struct replica_audit *audit,
                           const struct audited_node *node)
{
    return node->is_member || !is_silent(audit, node);
}

static bool needs_scan(const struct replica_audit *audit,
                       const struct audited_node *node)
{
    return node->is_member && node != audit->self;
}

/* Updates the members, and returns this node's generation. */
static uint64_t read_own_state(struct replica_audit *audit)
{
    const struct hint_counter *const hints = audit->setup.hints;
    struct buffer *const members = &audit->scratch;
    uint64_t ring;
    node_id id;

    buffer_reuse(members);
    ring = audit->setup.call(audit->setup.owner, AUDIT_READ_RING,
                             (struct slice){NULL, 0}, members);
    for (size_t i = 0; i < audit->count; i++)
        audit->nodes[i].is_member = false;
    for (size_t at = 0; at + sizeof id <= members->size; at += sizeof id) {
        struct audited_node *member;

        memcpy(&id, members->data + at, sizeof id);
        if ((member = find_node(audit, id)) != NULL)
            member->is_member = true;
    }
    if (ring == 0 || members->size == 0 || hints->count > 0)
        return 0;
    return audit->first_generation + ring + hints->created;
}

static void expire_report(const struct replica_audit *audit,
                          struct audited_node *node)
{
    const bool is_late = node->query_deadline_ms != 0 &&
                         now_ms(audit) >= node->query_deadline_ms;

    if (is_late || is_silent(audit, node) || node->connection == 0) {
        node->received = (struct report){0};
        node->query_deadline_ms = 0;
    }
}

/* The hashes are added, so that the order of the nodes does not matter. */
static uint64_t compute_epoch(const struct replica_audit *audit)
{
    uint64_t epoch = 0;
    uint8_t bytes[8];

    for (size_t i = 0; i < audit->count; i++) {
        const struct audited_node *const node = &audit->nodes[i];

        if (!is_participant(audit, node))
            continue;
        if (node->received.generation == 0)
            return 0;
        bytes_write(bytes, sizeof bytes, node->received.generation);
        epoch += bytes_read(md5((struct slice){bytes, sizeof bytes}).byte, 8);
    }
    return epoch;
}

static bool lacks_scan(const struct replica_audit *audit,
                       const struct audited_node *node)
{
    return needs_scan(audit, node) &&
           node->schedule.verified_epoch != audit->epoch;
}

/* Brings the epoch and this node's own report up to date. */
static void refresh(struct replica_audit *audit)
{
    const struct node_folder *const folder = audit->setup.folder;
    struct report *const own = &audit->self->received;

    own->generation = read_own_state(audit);
    for (size_t i = 0; i < audit->count; i++) {
        struct audited_node *const node = &audit->nodes[i];
        /* Only standalone nodes number their connections. */
        const uint64_t connection =
            folder != NULL ? folder->links[node->id].outbound : 1;

        if (node == audit->self)
            continue;
        /* Rescan after a reconnect: the peer may have lost its disk. */
        if (node->connection != connection)
            node->schedule = (struct scan_schedule){0};
        node->connection = connection;
        expire_report(audit, node);
    }
    own->verified_epoch = audit->epoch = compute_epoch(audit);
    for (size_t i = 0; i < audit->count; i++)
        if (lacks_scan(audit, &audit->nodes[i]))
            own->verified_epoch = 0;
}

static bool is_safe(const struct replica_audit *audit)
{
    for (size_t i = 0; i < audit->count; i++)
        if (is_participant(audit, &audit->nodes[i]) &&
            audit->nodes[i].received.verified_epoch != audit->epoch)
            return false;
    return audit->epoch != 0 && audit->config->n > 1;
}

/* ---- Reports ---- */

static void send_report(struct replica_audit *audit, struct audited_node *to,
                        uint64_t query, uint64_t answered_query)
{
    const struct report *const own = &audit->self->received;
    uint8_t bytes[REPORT_SIZE] = {AUDIT_REPORT};

    bytes_write(bytes + 1, 8, own->generation);
    bytes_write(bytes + 9, 8, own->verified_epoch);
    bytes_write(bytes + 17, 8, query);
    bytes_write(bytes + 25, 8, answered_query);
    to->sent = *own;
    to->sent_ms = now_ms(audit);
    audit->setup.send(audit->setup.owner, to->id,
                      &(struct message){.kind = MESSAGE_STATUS,
                                        .operation = AUDIT_OPERATIONS,
                                        .value = {bytes, sizeof bytes}});
}

static bool is_report_due(const struct replica_audit *audit,
                          const struct audited_node *to)
{
    return to->connection != 0 &&
           (to->sent_ms == 0 || now_ms(audit) - to->sent_ms >= REPORT_MS ||
            memcmp(&to->sent, &audit->self->received, sizeof to->sent) != 0);
}

static void on_report(struct replica_audit *audit, struct audited_node *from,
                      const uint8_t bytes[REPORT_SIZE])
{
    const struct report report = {
        bytes_read(bytes + 1, 8), bytes_read(bytes + 9, 8),
        bytes_read(bytes + 17, 8), bytes_read(bytes + 25, 8)};

    /* Resend our report, since the peer may have restarted and lost it. */
    if (report.generation != from->received.generation)
        from->sent_ms = 0;
    from->received = report;
    if (report.answered_query > from->answered_query) {
        from->answered_query = report.answered_query;
        from->query_deadline_ms =
            report.answered_query < audit->query ? now_ms(audit) + QUERY_MS : 0;
    }
    if (report.query != 0) {
        refresh(audit);
        send_report(audit, from, 0, report.query);
    }
}

/* ---- Events ---- */

static void step_scan(struct replica_audit *audit, struct audited_node *peer)
{
    struct scan_step step = {.peer = peer->id, .repair = is_mixed(audit)};
    uint64_t state;

    /* Suspend the scan while the peer is unresponsive, so no key is skipped. */
    if (peer->connection == 0 || is_silent(audit, peer) ||
        !scan_schedule_next(&peer->schedule, audit->epoch, now_ms(audit),
                            &step))
        return;
    state = audit->setup.call(
        audit->setup.owner, AUDIT_STEP_SCAN,
        (struct slice){(const uint8_t *)&step, sizeof step}, &audit->scratch);
    scan_schedule_record(&peer->schedule, (enum scan_state)state, now_ms(audit),
                         audit->config->sync_ms);
}

void audit_tick(struct replica_audit *audit)
{
    refresh(audit);
    if (is_mixed(audit) && !audit->is_mix_logged)
        log_line(audit->config->self,
                 "the nodes do not all have the same anti-entropy code, so the "
                 "provided fallback also repairs their keys");
    audit->is_mix_logged = is_mixed(audit);
    for (size_t i = 0; i < audit->count; i++) {
        struct audited_node *const node = &audit->nodes[i];

        if (is_report_due(audit, node))
            send_report(audit, node, 0, 0);
        if (needs_scan(audit, node))
            step_scan(audit, node);
    }
}

bool audit_take(struct replica_audit *audit, node_id from,
                const struct message *message)
{
    struct audited_node *const peer = find_node(audit, from);
    const struct slice value = message->value;

    if (peer == NULL || peer == audit->self)
        return false;
    peer->heard_ms = now_ms(audit);
    if (message->kind == MESSAGE_STATUS && value.size >= REPORT_SIZE &&
        value.data[0] == AUDIT_REPORT) {
        on_report(audit, peer, value.data);
        return true;
    }
    if ((message->kind != MESSAGE_ASK_TREE && message->kind != MESSAGE_TREE &&
         message->kind != MESSAGE_SYNC) ||
        !has_other_code(audit, from))
        return false;
    /* The program might misread another protocol's message. A "pong" keeps the
     * sender from suspecting this node. */
    audit->setup.send(audit->setup.owner, from,
                      &(struct message){.kind = MESSAGE_PONG});
    return true;
}

/* ---- INFO ---- */

uint64_t audit_begin_query(struct replica_audit *audit)
{
    refresh(audit);
    if (!is_safe(audit))
        return 0;
    audit->self->answered_query = ++audit->query;
    for (size_t i = 0; i < audit->count; i++) {
        struct audited_node *const node = &audit->nodes[i];

        if (node == audit->self || !is_participant(audit, node))
            continue;
        if (node->query_deadline_ms == 0)
            node->query_deadline_ms = now_ms(audit) + QUERY_MS;
        send_report(audit, node, audit->query, 0);
    }
    return audit->query;
}

bool audit_query_is_done(const struct replica_audit *audit, uint64_t query)
{
    for (size_t i = 0; i < audit->count; i++)
        if (is_participant(audit, &audit->nodes[i]) &&
            audit->nodes[i].answered_query < query)
            return !is_safe(audit);
    return true;
}

/* Returns true for a peer that is unreachable, is still moving data, or may
 * lack some of this node's keys. */
static bool is_incomplete(const struct replica_audit *audit,
                          const struct audited_node *node)
{
    return node != audit->self && is_participant(audit, node) &&
           (node->received.generation == 0 ||
            (audit->epoch != 0 && lacks_scan(audit, node)));
}

void audit_status(const struct replica_audit *audit, struct buffer *status)
{
    const struct cluster_file *const file = &audit->setup.options->file;

    buffer_print(
        status,
        "safe_to_replace_disk: %s\nfallback_repair: %s\nincomplete_peers:",
        is_safe(audit) ? "yes" : "no", is_mixed(audit) ? "on" : "off");
    for (size_t i = 0; i < audit->count; i++) {
        const node_id id = audit->nodes[i].id;

        if (!is_incomplete(audit, &audit->nodes[i]))
            continue;
        if (audit->setup.folder != NULL)
            buffer_print(status, " %s", file->nodes[id - 1].name);
        else
            buffer_print(status, " %" PRIu32, id);
    }
    buffer_add_text(status, "\n");
}

/* ---- Setup ---- */

struct replica_audit *audit_open(const struct audit_setup *setup)
{
    const struct config *const config = &setup->options->config;
    struct replica_audit *const audit = calloc(
        1, sizeof *audit + config->member_count * sizeof audit->nodes[0]);

    if (audit == NULL)
        return NULL;
    *audit = (struct replica_audit){.setup = *setup,
                                    .config = config,
                                    .query = uv_hrtime(),
                                    .count = config->member_count};
    if (uv_random(NULL, NULL, &audit->first_generation,
                  sizeof audit->first_generation, 0, NULL) != 0)
        audit->first_generation = uv_hrtime();
    for (size_t i = 0; i < audit->count; i++)
        audit->nodes[i].id = config->members[i];
    audit->self = find_node(audit, config->self);
    refresh(audit);
    return audit;
}

void audit_close(struct replica_audit *audit)
{
    if (audit == NULL)
        return;
    buffer_free(&audit->scratch);
    free(audit);
}
