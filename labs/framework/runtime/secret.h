/* secret.h: a cluster's shared secret, and the clients' password.
 *
 * Redis clients send their password in clear. It is therefore derived from the
 * secret with a one-way function, so that knowing the password is not enough to
 * join the cluster as a peer. */
#ifndef RUNTIME_SECRET_H
#define RUNTIME_SECRET_H

#include "dynamo/slice.h"

#define SECRET_COMMAND                                                         \
    "(umask 077; head -c 32 /dev/urandom | base64 >cluster.secret)"

enum { SECRET_SIZE_MAX = 1024, MAC_SIZE = 32, PASSWORD_LENGTH = 32 };

struct secret {
    size_t size; /* 0 if the cluster has no secret */
    uint8_t bytes[SECRET_SIZE_MAX + 1];
    char password[PASSWORD_LENGTH + 1];
};

/* Reads a secret, ignoring trailing whitespace. Returns NULL on success, and
 * otherwise a static error message. */
const char *secret_read(struct secret *secret, const char *path);

/* Computes the HMAC-SHA256 of `message`. Returns false if libcrypto fails. */
bool secret_sign(const struct secret *secret, struct slice message,
                 uint8_t mac[MAC_SIZE]);

/* Compares `password` with the clients' password in constant time. */
bool secret_check_password(const struct secret *secret, struct slice password);

#endif
