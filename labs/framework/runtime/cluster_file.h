/* cluster_file.h: parses the file that describes a cluster of standalone nodes.
 * machines.md documents the format. */
#ifndef RUNTIME_CLUSTER_FILE_H
#define RUNTIME_CLUSTER_FILE_H

#include "runtime/secret.h"

#include <stddef.h>
#include <stdint.h>

enum {
    CLUSTER_FILE_SIZE_MAX = 64 << 10,
    CLUSTER_NODES_MAX = 64,
    CLUSTER_SETTINGS_MAX = 64,
};

struct cluster_node {
    const char *name;
    const char *host; /* a host name or a numeric address */
    uint16_t client_port, peer_port;
};

struct cluster_setting {
    const char *name, *value;
    unsigned line;
};

struct cluster_file {
    const char *path;
    struct cluster_node nodes[CLUSTER_NODES_MAX]; /* nodes[i] has ID i + 1 */
    size_t node_count;
    struct secret secret;
    bool is_private;
    /* The remaining lines, which options.c validates. */
    struct cluster_setting settings[CLUSTER_SETTINGS_MAX];
    size_t setting_count;
    char text[CLUSTER_FILE_SIZE_MAX + 1]; /* holds the strings above */
};

/* Reads a cluster file and its secret into `file`, which must be zeroed. If
 * either is invalid, prints an error and exits with status 64. */
void cluster_file_read(struct cluster_file *file, const char *path);

/* Prints an error and exits with status 64. `line` is 0 if the error concerns
 * the whole file. */
void cluster_file_fail(const struct cluster_file *file, unsigned line,
                       const char *format, ...)
    __attribute__((noreturn, format(printf, 3, 4)));

/* Exits with an error if `host` requires a secret and the file has none. */
void cluster_file_check_host(const struct cluster_file *file, const char *host);

/* Resolves `path` relative to the folder of the cluster file. */
void cluster_file_resolve(const struct cluster_file *file, const char *path,
                          char *resolved, size_t capacity);

#endif
