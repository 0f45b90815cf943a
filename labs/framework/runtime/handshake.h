/* handshake.h: mutual authentication of standalone nodes.
 *
 * The sender, which opens the connection, and the receiver exchange four
 * messages before the first frame (frame.h):
 *
 *   sender     a "dynamo 3" greeting, with the cluster's name and both node IDs
 *   receiver   a random nonce
 *   sender     struct proof, which includes the sender's own nonce
 *   receiver   struct proof, or only zeros if the sender's MAC was wrong
 *
 * A proof ends with an HMAC-SHA256, keyed with the secret, of the signer's role
 * ('S' or 'R'), the greeting, the other side's nonce and the rest of the proof.
 * The nonce prevents replay, the role prevents reflection, and the greeting
 * binds the proof to this pair of nodes. The receiver signs nothing until it
 * has verified the sender, so connecting to a node does not help to guess the
 * secret offline. The frames that follow are neither encrypted nor signed.
 *
 * A cluster without a secret uses an empty key, so that its nodes still compare
 * their settings, rings, disks and positions. */
#ifndef RUNTIME_HANDSHAKE_H
#define RUNTIME_HANDSHAKE_H

#include "runtime/frame.h"
#include "runtime/node_folder.h"
#include "runtime/settings.h"

#include <uv.h>

enum { NONCE_SIZE = 32, DISK_ID_SIZE = 4 + 8 };

/* Integers are big-endian. */
struct proof {
    uint8_t nonce[NONCE_SIZE];
    uint8_t node[sizeof(node_id)];
    uint8_t own_disk[DISK_ID_SIZE];
    uint8_t peer_disk[DISK_ID_SIZE]; /* as last seen by the signer */
    char settings[SETTINGS_SIZE];    /* padded with zeros */
    /* Before version 3.0, the next two fields were part of that padding. */
    uint8_t uses_positions;
    struct known_positions peer_positions;
    uint8_t is_peer_connected; /* the signer is connected to `peer_disk` */
    struct fingerprints code;
    uint8_t mac[MAC_SIZE];
};

enum handshake_role { HANDSHAKE_SENDER = 'S', HANDSHAKE_RECEIVER = 'R' };

enum handshake_result {
    HANDSHAKE_PENDING, /* more input is needed */
    HANDSHAKE_DONE,
    HANDSHAKE_FAILED, /* the caller must close the connection */
};

struct handshake {
    struct node_folder *folder;
    uv_stream_t *stream;
    enum handshake_role role;
    struct greeting greeting;
    uint8_t nonce[NONCE_SIZE];
    bool awaits_nonce;
    bool uses_positions; /* the peer does; valid once the MAC is verified */
    struct proof input;  /* the peer's nonce, and later its proof */
    size_t input_size;
    char why[512]; /* the reason for a failure */
};

/* Sends this side's first message on `stream`. A receiver passes the greeting
 * that it has read. Returns false on failure. */
bool handshake_start(struct handshake *handshake, struct node_folder *folder,
                     uv_stream_t *stream, enum handshake_role role,
                     const struct greeting *greeting);

/* Processes received bytes, and sends any response. Each side waits for the
 * other's response, so bytes beyond the current message are an error. */
enum handshake_result handshake_feed(struct handshake *handshake,
                                     struct slice bytes);

#endif
