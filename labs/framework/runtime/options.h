/* options.h: dynamo-node's command line. */
#ifndef RUNTIME_OPTIONS_H
#define RUNTIME_OPTIONS_H

#include "base/linked_code.h"
#include "dynamo/program.h"
#include "runtime/cluster_file.h"

#include <stddef.h>
#include <stdint.h>

enum {
    MEMBERS_MAX = 1024,
    PATH_SIZE = 4096,
    DATA_PATH_SIZE = PATH_SIZE - 32, /* leaves space for a file name */
};

struct node_options {
    const char *program;
    struct config config; /* config.members points to `members` */
    node_id members[MEMBERS_MAX];
    uint32_t weights[MEMBERS_MAX];
    const char *store_folder; /* NULL for an in-memory store */
    size_t store_bytes;       /* 0 until node_main has chosen the default */
    uint32_t log_bytes;
    const char *cluster;        /* the cluster's name, or NULL if not given */
    const char *witness;        /* file name (disk_store.h), or NULL */
    uint16_t port, client_port; /* 0 selects a free port */
    const char *trace;          /* file name, or NULL for no trace */
    size_t trace_bytes;         /* size limit of the trace, or 0 for no limit */
    /* Start time of the stepped clock, or 0 for the system clock. */
    uint64_t clock_ms;
    uint64_t random_seed; /* 0 selects a random seed */
    int control_fd;       /* -1 selects stdin and stdout */
    const char *listen;   /* the numeric address of both ports */
    /* The name of a standalone node, or NULL if the node has a parent. The
     * remaining fields apply only to standalone nodes. */
    const char *name;
    struct cluster_file file;
    char data[DATA_PATH_SIZE];      /* see node_folder.h */
    const struct linked_code *code; /* may be NULL */
};

/* Parses the command line, and the cluster file that it names, into `options`.
 * Strings may point into argv. If the input is invalid, prints an error and
 * exits with status 64. */
void options_read(struct node_options *options, int argc, char **argv);

#endif
