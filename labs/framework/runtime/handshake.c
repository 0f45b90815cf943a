#define _GNU_SOURCE
#include "runtime/handshake.h"

#include "base/programs.h"
#include "dynamo/bytes.h"
#include "store/errors.h"

#include <openssl/crypto.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

/* Records the reason for a failure, and returns false. */
static __attribute__((format(printf, 2, 3))) bool
refuse(struct handshake *handshake, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    vsnprintf(handshake->why, sizeof handshake->why, format, arguments);
    va_end(arguments);
    return false;
}

static bool is_sender(const struct handshake *handshake)
{
    return handshake->role == HANDSHAKE_SENDER;
}

static node_id peer_of(const struct handshake *handshake)
{
    return is_sender(handshake) ? handshake->greeting.receiver
                                : handshake->greeting.sender;
}

/* The whole handshake fits into the buffer of a new socket. */
static bool send_bytes(struct handshake *handshake, void *bytes, size_t size)
{
    const uv_buf_t buf = uv_buf_init(bytes, (unsigned)size);

    return uv_try_write(handshake->stream, &buf, 1) == (int)size ||
           refuse(handshake, "the connection broke during the handshake");
}

/* ---- Proofs ---- */

static void encode_disk(uint8_t bytes[DISK_ID_SIZE], struct disk_id disk)
{
    bytes_write(bytes, 4, disk.number);
    bytes_write(bytes + 4, 8, disk.store_id);
}

static struct disk_id decode_disk(const uint8_t bytes[DISK_ID_SIZE])
{
    return (struct disk_id){(uint32_t)bytes_read(bytes, 4),
                            bytes_read(bytes + 4, 8)};
}

static bool sign(struct handshake *handshake, enum handshake_role signer,
                 const uint8_t challenge[NONCE_SIZE], const struct proof *proof,
                 uint8_t mac[MAC_SIZE])
{
    struct {
        uint8_t role;
        uint8_t greeting[GREETING_SIZE_MAX];
        uint8_t challenge[NONCE_SIZE];
        uint8_t proof[offsetof(struct proof, mac)];
    } message = {.role = (uint8_t)signer};

    greeting_write(message.greeting, &handshake->greeting);
    memcpy(message.challenge, challenge, NONCE_SIZE);
    memcpy(message.proof, proof, sizeof message.proof);
    return secret_sign(&handshake->folder->options->file.secret,
                       (struct slice){(uint8_t *)&message, sizeof message},
                       mac) ||
           refuse(handshake, "HMAC-SHA256 is not available");
}

/* Returns true if the peer is a release without positions, on a disk that has
 * announced one. Such a release cannot open that disk's latest store, so it
 * must be running on a copy from before the upgrade. */
static bool is_rolled_back(const struct handshake *handshake)
{
    const struct known_positions *const known =
        &handshake->folder->positions.positions.of[peer_of(handshake)];

    return !handshake->uses_positions &&
           position_disk(&known->direct) >=
               decode_disk(handshake->input.own_disk).number;
}

static bool send_proof(struct handshake *handshake)
{
    const struct node_folder *const folder = handshake->folder;
    const node_id self = folder->options->config.self;
    struct proof proof = {0};

    memcpy(proof.nonce, handshake->nonce, NONCE_SIZE);
    bytes_write(proof.node, sizeof proof.node, self);
    encode_disk(proof.own_disk, folder->disks[self]);
    if (peer_of(handshake) <= CLUSTER_NODES_MAX) {
        struct disk_id disk = folder->disks[peer_of(handshake)];

        /* A rolled-back peer stops only if we report a different store. */
        if (!is_sender(handshake) && is_rolled_back(handshake))
            disk.store_id = ~disk.store_id;
        encode_disk(proof.peer_disk, disk);
        proof.peer_positions =
            folder->positions.positions.of[peer_of(handshake)];
        proof.is_peer_connected =
            folder->links[peer_of(handshake)].outbound != 0;
    }
    proof.uses_positions = true;
    proof.code = folder->links[self].code;
    settings_format(folder->options, SETTINGS_SHARED, proof.settings);
    return sign(handshake, handshake->role, handshake->input.nonce, &proof,
                proof.mac) &&
           send_bytes(handshake, &proof, sizeof proof);
}

/* ---- Checks of the peer's proof ---- */

static bool check_mac(struct handshake *handshake)
{
    uint8_t expected[MAC_SIZE];

    if (!sign(handshake,
              is_sender(handshake) ? HANDSHAKE_RECEIVER : HANDSHAKE_SENDER,
              handshake->nonce, &handshake->input, expected))
        return false;
    if (CRYPTO_memcmp(expected, handshake->input.mac, MAC_SIZE) == 0) {
        handshake->uses_positions = handshake->input.uses_positions;
        return true;
    }
    if (!is_sender(handshake))
        (void)send_bytes(handshake, &(struct proof){0}, sizeof(struct proof));
    return refuse(handshake, "it has a different secret; copy the same secret "
                             "file to every node");
}

static bool check_settings(struct handshake *handshake)
{
    struct settings_difference difference;
    char ours[SETTINGS_SIZE];

    settings_format(handshake->folder->options, SETTINGS_SHARED, ours);
    handshake->input.settings[SETTINGS_SIZE - 1] = '\0';
    return !settings_differ(ours, handshake->input.settings, &difference) ||
           refuse(handshake,
                  "it has '%s', but this node has '%s'; use the same cluster "
                  "file on every node",
                  difference.theirs, difference.ours);
}

static bool check_ids(struct handshake *handshake)
{
    const struct config *const config = &handshake->folder->options->config;
    const struct greeting *const greeting = &handshake->greeting;
    const node_id peer =
        (node_id)bytes_read(handshake->input.node, sizeof(node_id));
    const node_id reached = is_sender(handshake) ? peer : config->self;

    if (reached != greeting->receiver)
        return refuse(handshake,
                      "node %u tried to reach node %u, but reached node %u; "
                      "correct the hosts and ports in the cluster file",
                      greeting->sender, greeting->receiver, reached);
    if (peer != peer_of(handshake) || peer == config->self || peer < 1 ||
        peer > config->member_count)
        return refuse(handshake, "it has the invalid node ID %u", peer);
    return true;
}

static bool check_code(struct handshake *handshake)
{
    const struct config *const config = &handshake->folder->options->config;
    const struct fingerprints *const theirs = &handshake->input.code;

    if (!fingerprint_is_known(theirs->antientropy))
        return refuse(handshake, "its release is too old for this node; "
                                 "upgrade the whole cluster to 2.7.0 first");
    if (!fingerprints_differ(theirs->ring,
                             handshake->folder->links[config->self].code.ring))
        return true;
    return refuse(handshake,
                  "its ring and this node's ring disagree on key ownership; %s",
                  config->ring.strategy == RING_PARTITIONS
                      ? "under strategy 3, all nodes need the same ring.c"
                      : "run the tests of lab 1 on both versions of ring.c");
}

/* `is_connected` says whether the node with the `known` disk is still
 * running. */
static bool check_disk(struct handshake *handshake, node_id node,
                       struct disk_id disk, struct disk_id known,
                       bool is_connected)
{
    const struct node_options *const options = handshake->folder->options;
    char fix[128] = "restore all nodes from the same backup";

    if (disk.store_id == known.store_id)
        return true;
    if (is_connected)
        return refuse(handshake,
                      "another node named %s is already connected; check "
                      "--name, or stop that node first",
                      options->file.nodes[node - 1].name);
    if (disk.number > known.number)
        return true;
    if (program_named(options->program)->protocol == PROTOCOL_DYNAMO)
        snprintf(fix, sizeof fix, "start it with a new folder and --disk=%u",
                 known.number + 1);
    return refuse(handshake,
                  "node %s is not using the data folder that it had before; "
                  "put that folder back, or else %s. " KEEP_FOLDERS,
                  options->file.nodes[node - 1].name, fix);
}

/* A node with the wrong folder must not go on serving clients. It would report
 * existing keys as missing, and acknowledge writes that its peers later
 * discard. With incarnations, any copy is safe, so only a new, empty folder is
 * refused. */
static bool check_own_disk(struct handshake *handshake)
{
    struct node_folder *const folder = handshake->folder;
    const node_id self = folder->options->config.self;
    const struct disk_id known = decode_disk(handshake->input.peer_disk);
    struct disk_id disk = folder->disks[self];

    if (check_disk(handshake, self, disk, known,
                   handshake->input.is_peer_connected))
        return true;
    /* A replacement retries, because the peer may not have noticed yet that the
     * old node is gone. */
    if (disk.number > known.number)
        return false;
    if (handshake->input.is_peer_connected ||
        !incarnation_is_supported(folder->options) ||
        folder->new_files->list != NULL)
        node_folder_stop(folder, handshake->why);
    disk.number = known.number + 1;
    (void)node_folder_save_disk(folder, self, disk);
    return refuse(handshake,
                  "it has a different disk on record for this node, which "
                  "keeps its data and reconnects as disk %u",
                  disk.number);
}

static bool check_disks(struct handshake *handshake)
{
    struct node_folder *const folder = handshake->folder;
    const node_id peer = peer_of(handshake);
    const struct disk_id disk = decode_disk(handshake->input.own_disk);

    /* The peer is a member, so its ID is in range.
     * NOLINTNEXTLINE(*.ArrayBound) */
    if (!check_disk(handshake, peer, disk, folder->disks[peer],
                    folder->links[peer].outbound != 0) ||
        !check_own_disk(handshake))
        return false;
    if (is_rolled_back(handshake))
        return refuse(handshake,
                      "it runs an earlier release on an old copy of its data "
                      "folder, so it would lose writes; upgrade it again");
    node_folder_check_positions(folder, peer, &handshake->input.peer_positions);
    folder->links[peer].code = handshake->input.code;
    return node_folder_save_disk(folder, peer, disk) ||
           refuse(handshake, "this node cannot write to its data folder");
}

/* The receiver responds as soon as the MAC is correct. Both sides then run the
 * remaining checks, so both can log the reason for a refusal. */
static bool handle_proof(struct handshake *handshake)
{
    return check_mac(handshake) &&
           (is_sender(handshake) || send_proof(handshake)) &&
           check_settings(handshake) && check_ids(handshake) &&
           check_code(handshake) && check_disks(handshake);
}

/* ---- The exchange ---- */

bool handshake_start(struct handshake *handshake, struct node_folder *folder,
                     uv_stream_t *stream, enum handshake_role role,
                     const struct greeting *greeting)
{
    uint8_t bytes[GREETING_SIZE_MAX];

    *handshake = (struct handshake){.folder = folder,
                                    .stream = stream,
                                    .role = role,
                                    .greeting = *greeting,
                                    .awaits_nonce = role == HANDSHAKE_SENDER};
    if (getentropy(handshake->nonce, NONCE_SIZE) != 0)
        return refuse(handshake, "this node cannot generate a random nonce");
    return is_sender(handshake)
               ? send_bytes(handshake, bytes, greeting_write(bytes, greeting))
               : send_bytes(handshake, handshake->nonce, NONCE_SIZE);
}

enum handshake_result handshake_feed(struct handshake *handshake,
                                     struct slice bytes)
{
    const size_t expected =
        handshake->awaits_nonce ? NONCE_SIZE : sizeof handshake->input;

    if (bytes.size > expected - handshake->input_size) {
        refuse(handshake, "it does not follow the peer protocol; check the "
                          "ports in the cluster file");
        return HANDSHAKE_FAILED;
    }
    memcpy((uint8_t *)&handshake->input + handshake->input_size, bytes.data,
           bytes.size);
    handshake->input_size += bytes.size;
    if (handshake->input_size < expected)
        return HANDSHAKE_PENDING;
    if (!handshake->awaits_nonce)
        return handle_proof(handshake) ? HANDSHAKE_DONE : HANDSHAKE_FAILED;
    handshake->awaits_nonce = false;
    handshake->input_size = 0;
    return send_proof(handshake) ? HANDSHAKE_PENDING : HANDSHAKE_FAILED;
}
