#define _GNU_SOURCE
#include "runtime/secret.h"

#include <ctype.h>
#include <errno.h>
#include <openssl/crypto.h>
#include <openssl/hmac.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

enum { SECRET_SIZE_MIN = 16 };

bool secret_sign(const struct secret *secret, struct slice message,
                 uint8_t mac[MAC_SIZE])
{
    return HMAC(EVP_sha256(), secret->bytes, (int)secret->size, message.data,
                message.size, mac, NULL) != NULL;
}

static bool derive_password(struct secret *secret)
{
    static const uint8_t label[] = "dynamo client password";
    uint8_t mac[MAC_SIZE];

    if (!secret_sign(secret, (struct slice){label, sizeof label - 1}, mac))
        return false;
    for (size_t i = 0; i < PASSWORD_LENGTH / 2; i++)
        snprintf(secret->password + 2 * i, 3, "%02x", mac[i]);
    return true;
}

const char *secret_read(struct secret *secret, const char *path)
{
    struct stat status;
    FILE *file;

    if (stat(path, &status) != 0)
        return errno == ENOENT ? "it does not exist; copy it from another "
                                 "node, or create one with " SECRET_COMMAND
                               : strerror(errno);
    if (!S_ISREG(status.st_mode))
        return "it is not a regular file";
    if ((status.st_mode & (S_IROTH | S_IWOTH | S_IWGRP)) != 0)
        return "other users have access to it; protect it with chmod 600";
    file = fopen(path, "re");
    if (file == NULL)
        return strerror(errno);
    secret->size = fread(secret->bytes, 1, sizeof secret->bytes, file);
    fclose(file);
    while (secret->size > 0 && isspace(secret->bytes[secret->size - 1]))
        secret->size--;
    if (secret->size < SECRET_SIZE_MIN || status.st_size > SECRET_SIZE_MAX)
        return "a secret must be 16 to 1024 bytes long; create one "
               "with " SECRET_COMMAND;
    return derive_password(secret) ? NULL : "HMAC-SHA256 is not available";
}

bool secret_check_password(const struct secret *secret, struct slice password)
{
    return password.size == PASSWORD_LENGTH &&
           CRYPTO_memcmp(password.data, secret->password, PASSWORD_LENGTH) == 0;
}
