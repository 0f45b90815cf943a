/* coordinator_parts.h: what the files of the coordinator share. */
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
    GETTING,   /* asks the replicas what they hold */
    PUTTING,   /* has a set with a new version stored by the replicas */
    SEEKING,   /* asks the replicas which of them is up, to hand a put to it */
    FORWARDING /* has handed it over */
};

/* What is known of a node that is asked: one of the N, or one that stands in for it. */
struct replica {
    struct target target;
    bool current; /* it holds the key now, as far as is known */
    bool answered;
    struct slice set; /* of a get: what it answered, or has been sent since */
};

/* A request of a client. It comes from the client, or from a node that forwards it. */
struct operation {
    struct operation *next;
    uint64_t number; /* in every message of it and every answer */
    enum operation_kind kind;
    uint32_t needed;
    struct slice key, value, context; /* its own copies */
    bool forwarded; /* a put that `origin` handed to us as `origin_number` */
    node_id origin;
    uint64_t origin_number;
    request_id request; /* else the client's */
    bool answered;
    struct quorum *quorum; /* who has answered, of all that were asked */
    struct replica *replicas;
    size_t count;     /* of replicas: N, and more where others stand in */
    size_t voters;    /* how many of them the quorum knows */
    struct slice set; /* what was answered, merged, or what is to be stored */
    struct target coordinator; /* FORWARDING */
    uint64_t disk;             /* which of its disks the coordinator told */
    timer_id retry_timer, end_timer;
};

/* ---- Puts that other nodes forward ---- */

struct forward {
    uint64_t number;
    bool done;
    int code;
};

/* What one node has forwarded. Nothing is known of numbers up to `floor`: this node got
 * them before a crash, or so long ago that it forgot them. */
struct origin {
    struct origin *next;
    node_id node;
    uint64_t floor, highest;
    struct forward kept[FORWARDS_KEPT]; /* the first `count` */
    size_t count;
};

struct node {
    struct config config; /* without its members */
    const struct version_rules *rules;
    struct ring *ring;
    struct operation *operations;
    struct origin *origins;
    node_id *nodes;         /* room for N */
    struct target *targets; /* likewise */
    struct surroundings around;
    uint64_t next;     /* operation */
    uint64_t reserved; /* operations from here on may not be begun */
};

/* One write to the store reserves so many operations. */
enum { RESERVE = 1024 };

/* A node whose disk was replaced numbers its operations from disk << DISK_SHIFT on, so that
 * it never repeats a number. */
enum { DISK_SHIFT = 44 };

/* ---- What a node stores (coordinator_store.c) ---- */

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

/* ---- Operations: whom they ask, and their timers (coordinator_operations.c) ---- */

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

/* ---- The end of a put (coordinator_ends.c) ---- */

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

/* ---- Puts that one node hands to another (coordinator_forwards.c) ---- */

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
