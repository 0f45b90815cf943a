#include "runtime/replica_audit.h"

#include "dynamo/bytes.h"
#include "runtime/log.h"

#include <stdlib.h>

enum {
    REPORT_MS = 1000,
    /* The pause between two repairing scans is this many rounds of
     * anti-entropy, plus this multiple of the duration of the last scan. */
    PAUSE_ROUNDS = 10,
    PAUSE_FACTOR = 4,
};

struct audited_peer {
    uint64_t connection; /* the fields below are valid for this connection */
    struct key_scan scan;
    uint64_t scan_start_ms; /* of the current or the next scan */
    bool is_complete; /* the peer had all keys in the last finished scan */
    /* A report is a "status" message whose operation number is the result of
     * own_report. Programs never send each other such messages. */
    uint64_t received_report, sent_report, sent_ms;
};

struct replica_audit {
    const struct node_folder *folder;
    const struct config *config;
    struct local_replica replica;
    bool has_hints, is_mix_logged;
    struct audited_peer peers[]; /* indexed by node ID */
};

struct replica_audit *audit_open(const struct node_folder *folder,
                                 struct local_replica replica)
{
    const struct config *const config = &folder->options->config;
    struct replica_audit *const audit = calloc(
        1, sizeof *audit + (config->member_count + 1) * sizeof audit->peers[0]);

    if (audit != NULL)
        *audit = (struct replica_audit){
            .folder = folder, .config = config, .replica = replica};
    return audit;
}

void audit_close(struct replica_audit *audit)
{
    if (audit == NULL)
        return;
    for (node_id id = 1; id <= audit->config->member_count; id++)
        key_scan_reset(&audit->peers[id].scan);
    free(audit);
}

/* ---- The peers' code ---- */

static struct digest code_of(const struct replica_audit *audit, node_id id)
{
    return audit->folder->links[id].code.antientropy;
}

static bool has_other_code(const struct replica_audit *audit, node_id id)
{
    return fingerprints_differ(code_of(audit, id),
                               code_of(audit, audit->config->self));
}

static bool is_old_version(const struct replica_audit *audit, node_id id)
{
    return audit->folder->links[id].outbound != 0 &&
           !fingerprint_is_known(code_of(audit, id));
}

/* A protocol may stall on a peer that does not speak it, so a single such peer
 * switches on the repair for all peers. */
static bool is_mixed(const struct replica_audit *audit)
{
    for (node_id id = 1; id <= audit->config->member_count; id++)
        if (has_other_code(audit, id) || is_old_version(audit, id))
            return true;
    return false;
}

/* ---- Reports ---- */

static bool is_member(const struct replica_audit *audit, node_id id)
{
    return audit->replica.access->is_member(audit->replica.node, id);
}

/* Returns true unless the node is a peer that may lack some of this node's
 * keys. */
static bool is_complete(const struct replica_audit *audit, node_id id)
{
    const struct audited_peer *const peer = &audit->peers[id];

    return id == audit->config->self || !is_member(audit, id) ||
           (peer->is_complete &&
            peer->connection == audit->folder->links[id].outbound);
}

/* Returns a hash of the members' disks, or 0 if any member may lack keys. */
static uint64_t own_report(const struct replica_audit *audit)
{
    uint8_t disks[CLUSTER_NODES_MAX][8] = {{0}};
    struct digest hash;

    for (node_id id = 1; id <= audit->config->member_count; id++) {
        if (audit->has_hints || !is_complete(audit, id))
            return 0;
        if (is_member(audit, id))
            bytes_write(disks[id - 1], 8, audit->folder->disks[id].store_id);
    }
    hash = md5((struct slice){(const uint8_t *)disks, sizeof disks});
    return bytes_read(hash.byte, 8);
}

static void send_report(struct replica_audit *audit, node_id id)
{
    struct audited_peer *const peer = &audit->peers[id];
    const uint64_t now_ms = env_now_ms(audit->replica.env),
                   report = own_report(audit);

    if (report == peer->sent_report && now_ms < peer->sent_ms + REPORT_MS)
        return;
    peer->sent_report = report;
    peer->sent_ms = now_ms;
    env_send(audit->replica.env, id,
             &(struct message){.kind = MESSAGE_STATUS, .operation = report});
}

static const char *safety_of_replacement(const struct replica_audit *audit)
{
    const uint64_t report = own_report(audit);
    const char *answer = "yes";

    for (node_id id = 1; id <= audit->config->member_count; id++)
        if (is_old_version(audit, id))
            answer = "unknown";
        else if (id != audit->config->self && is_member(audit, id) &&
                 audit->peers[id].received_report != report)
            return "no";
    return report == 0 || audit->config->n == 1 ? "no" : answer;
}

void audit_status(const struct replica_audit *audit, struct buffer *status)
{
    buffer_print(
        status,
        "safe_to_replace_disk: %s\nfallback_repair: %s\nincomplete_peers:",
        safety_of_replacement(audit), is_mixed(audit) ? "on" : "off");
    for (node_id id = 1; id <= audit->config->member_count; id++)
        if (!is_complete(audit, id))
            buffer_print(status, " %s",
                         audit->folder->options->file.nodes[id - 1].name);
    buffer_add_text(status, "\n");
}

/* ---- Handlers ---- */

static void step_scan(struct replica_audit *audit, node_id id, bool repair)
{
    struct audited_peer *const peer = &audit->peers[id];
    const uint64_t now_ms = env_now_ms(audit->replica.env);

    if (peer->is_complete && !repair) {
        peer->scan_start_ms = now_ms; /* in case the cluster becomes mixed */
        return;
    }
    if (now_ms < peer->scan_start_ms ||
        !key_scan_step(&peer->scan, &audit->replica, id, repair))
        return;
    peer->is_complete = !peer->scan.has_skipped;
    peer->scan_start_ms = now_ms +
                          (uint64_t)PAUSE_ROUNDS * audit->config->sync_ms +
                          PAUSE_FACTOR * (now_ms - peer->scan_start_ms);
    key_scan_reset(&peer->scan);
}

void audit_step(struct replica_audit *audit, node_id id, bool has_hints)
{
    struct audited_peer *const peer = &audit->peers[id];
    const uint64_t connection =
        is_member(audit, id) ? audit->folder->links[id].outbound : 0;
    const bool repair = is_mixed(audit);

    audit->has_hints = has_hints;
    if (repair && !audit->is_mix_logged)
        log_line(audit->config->self,
                 "the nodes do not all have the same anti-entropy code, so the "
                 "provided fallback also repairs their keys");
    audit->is_mix_logged = repair;
    if (peer->connection != connection) {
        key_scan_reset(&peer->scan);
        *peer = (struct audited_peer){.connection = connection,
                                      .scan_start_ms =
                                          env_now_ms(audit->replica.env)};
    }
    if (connection == 0)
        return;
    step_scan(audit, id, repair);
    if (!is_old_version(audit, id))
        send_report(audit, id);
}

bool audit_take(struct replica_audit *audit, node_id from,
                const struct message *message)
{
    struct audited_peer *const peer = &audit->peers[from];

    if (message->kind == MESSAGE_STATUS) {
        peer->received_report = message->operation;
        return true;
    }
    if (key_scan_is_reply(message)) {
        key_scan_on_reply(&peer->scan, &audit->replica, from, is_mixed(audit),
                          message);
        return true;
    }
    if ((message->kind != MESSAGE_ASK_TREE && message->kind != MESSAGE_TREE &&
         message->kind != MESSAGE_SYNC) ||
        !has_other_code(audit, from))
        return false;
    /* The program might misread another protocol's message. A "pong" keeps the
     * sender from suspecting this node. */
    env_send(audit->replica.env, from, &(struct message){.kind = MESSAGE_PONG});
    return true;
}
