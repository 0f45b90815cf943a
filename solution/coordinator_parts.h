/* coordinator_parts.h: the types and functions that coordinator.c shares with
 * the coordinator_*.c files. */
#ifndef COORDINATOR_PARTS_H
#define COORDINATOR_PARTS_H

#include "dynamo/coordinator.h"
#include "dynamo/quorum.h"
#include "dynamo/surroundings.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* ---- Operations ---- */

enum timer_kind { TIMER_RETRY = 1, TIMER_GIVE_UP, TIMER_FORGET };

enum operation_kind {
    GETTING,   /* reading the key's versions from the replicas */
    PUTTING,   /* replicating a set that contains a new version */
    SEEKING,   /* looking for a live replica to forward a put to */
    FORWARDING /* waiting for the result of a forwarded put */
};

/* An operation's state for one of the nodes that it contacts. The node is
 * either one of the key's N owners or a fallback node (stand-in) for an
 * owner. */
struct replica {
    struct target target;
    bool current; /* true if the node is still a target for the key */
    bool answered;
    struct slice set; /* gets only: the last set exchanged with the node */
};

/* A client request in progress, received either directly from the client or
 * from a node that forwarded it. */
struct operation {
    struct operation *next;
    uint64_t number; /* identifies the operation in requests and replies */
    enum operation_kind kind;
    uint32_t needed;
    struct slice key, value, context; /* owned copies */
    /* True if node `origin` forwarded this put as operation `origin_number`. */
    bool forwarded;
    node_id origin;
    uint64_t origin_number;
    request_id request; /* the client's request, unless `forwarded` is set */
    bool answered;
    struct quorum *quorum; /* tracks which replicas have replied */
    struct replica *replicas;
    size_t count;  /* N replicas, or more once fallback nodes are added */
    size_t voters; /* number of replicas that `quorum` was opened with */
    /* The merged replies of a get, or the set that a put stores. */
    struct slice set;
    struct target coordinator; /* the node that the put was forwarded to */
    uint64_t disk;             /* the disk number that `coordinator` reported */
    timer_id retry_timer, end_timer;
};

/* ---- Deduplication of forwarded puts ---- */

struct forward {
    uint64_t number;
    bool done;
    int code;
};

/* The puts that one node has forwarded to this node. The outcome of puts with
 * operation numbers up to `floor` is unknown, because those puts arrived before
 * a crash or have been evicted from `kept`. */
struct origin {
    struct origin *next;
    node_id node;
    uint64_t floor, highest;
    struct forward kept[FORWARDS_KEPT]; /* `count` entries are in use */
    size_t count;
};

struct node {
    struct config config; /* a copy, with `members` set to NULL */
    const struct version_rules *rules;
    struct ring *ring;
    struct operation *operations;
    struct origin *origins;
    node_id *nodes;         /* scratch space for N node IDs */
    struct target *targets; /* scratch space for N targets */
    struct surroundings around;
    uint64_t next;     /* number of the next operation */
    uint64_t reserved; /* first operation number not yet reserved */
};

/* How many operation numbers a single store write reserves. */
enum { RESERVE = 1024 };

/* After a disk replacement, operation numbers start at
 * (disk - 1) << DISK_SHIFT, so that a node never reuses a number. */
enum { DISK_SHIFT = 44 };

/* ---- Local storage (coordinator_store.c) ---- */

struct slice text(const char *string);
bool equal(struct slice a, struct slice b);
int copy_slice(struct slice *copy, struct slice bytes);
void free_slice(struct slice *bytes);
struct slice store_key_of(struct slice key, uint8_t *buffer);
struct slice load_own(struct env *env, struct slice key);
int load_number(struct env *env, struct slice name, uint64_t *number);
int save_number(struct env *env, struct slice name, uint64_t number);
int load(struct node *node, struct env *env, struct slice key,
         struct slice *set);
int merge_into_store(struct node *node, struct env *env, struct slice key,
                     struct slice set);
int keep(struct node *node, struct env *env, struct slice key, node_id owner,
         struct slice set);

/* ---- Contexts (coordinator_contexts.c) ---- */

int write_context(struct slice key, const struct vclock *clock,
                  struct slice *context);
int read_context(struct slice key, struct slice context, struct vclock **clock);

/* ---- Operation lifecycle and timers (coordinator_operations.c) ---- */

void free_operation(struct operation *operation);
struct operation **find_operation(struct node *node, uint64_t number);
struct replica *find_replica(struct operation *operation, node_id id);
node_id actor_id(const struct node *node);
int find_targets(struct node *node, struct env *env, struct slice key);
int add_voter(struct operation *operation, struct target target);
void vote(struct operation *operation, struct replica *replica);
void send_to(struct node *node, struct env *env, struct target to,
             struct message message);
int make_operation(struct node *node, struct env *env, enum operation_kind kind,
                   struct slice key, uint32_t needed,
                   struct operation **operation);
void remove_operation(struct node *node, struct env *env,
                      struct operation *operation);
void answer(struct node *node, struct env *env, struct operation *operation,
            const struct reply *reply);
void finish(struct node *node, struct env *env, struct operation *operation,
            int code);
void remember(struct node *node, struct env *env, struct operation *operation);
void ask(struct node *node, struct env *env, struct operation *operation);
void ask_again(struct node *node, struct env *env, struct operation *operation);
void begin(struct node *node, struct env *env, struct operation *operation);

/* ---- Completing a put (coordinator_ends.c) ---- */

void end_put(struct node *node, struct env *env, struct operation *operation);
void leave(struct node *node, struct env *env, struct operation *operation);

/* ---- Gets (coordinator_gets.c) ---- */

void take_versions(struct node *node, struct env *env,
                   struct operation *operation, node_id from, struct slice set);
int begin_get(struct node *node, struct env *env, request_id request,
              struct slice key);

/* ---- Puts (coordinator_puts.c) ---- */

bool is_replica(struct node *node, struct env *env, struct slice key,
                node_id *owner);
int begin_put(struct node *node, struct env *env,
              const struct operation *source, struct slice key, node_id owner,
              struct slice context, struct slice value);
void take_merged(struct node *node, struct env *env,
                 struct operation *operation, node_id from);

/* ---- Forwarded puts (coordinator_forwards.c) ---- */

uint64_t disk_id(const struct node *node);
struct origin *find_origin(struct node *node, struct env *env, node_id id);
struct forward *find_forward(struct origin *origin, uint64_t number);
void answer_origin(struct node *node, struct env *env,
                   struct operation *operation, int code);
void answer_forward(struct env *env, node_id origin, uint64_t number,
                    struct slice key, int code);
void take_forward(struct node *node, struct env *env, node_id from,
                  const struct message *message);
void coordinate_forwarded(struct node *node, struct env *env, node_id from,
                          const struct message *message, node_id owner);
int begin_seeking(struct node *node, struct env *env, request_id request,
                  const struct request *asked);
void hand_over(struct node *node, struct env *env, struct operation *operation,
               node_id to, uint64_t disk);

#endif
