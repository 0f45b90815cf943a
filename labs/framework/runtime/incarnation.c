#define _GNU_SOURCE
#include "runtime/incarnation.h"

#include "base/programs.h"
#include "dynamo/bytes.h"
#include "dynamo/handoff.h"
#include "dynamo/hash.h"
#include "runtime/log.h"

#include <fcntl.h>
#include <inttypes.h>
#include <linux/magic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

enum { FILE_MODE = 0600 };

/* Without incarnations, each disk has 2^44 operation numbers
 * (surroundings.h). */
static constexpr uint64_t FIRST_POSITION = (uint64_t)HANDOFF_DISKS << 44;

/* A new incarnation skips between one and two times this many numbers. The
 * amount is random, so that two restores of one backup use different numbers
 * even before they have reached a peer. */
static constexpr uint64_t SKIP_MIN = UINT64_C(1) << 39;

struct proof_file {
    struct sync_position position;
    uint64_t floor; /* see struct positions */
};

bool incarnation_is_supported(const struct node_options *options)
{
    return options->name != NULL && options->config.n > 1 &&
           program_named(options->program)->protocol == PROTOCOL_DYNAMO &&
           options->code != NULL && lab4_set_identity != nullptr &&
           coordinator_skip_operations != nullptr;
}

/* ---- The proof ---- */

/* Returns a file descriptor, which stays open until the process exits, or -1.
 * The file must be in memory, and must be private, because any user can create
 * files in /dev/shm. */
static int open_proof(const char *folder)
{
    char *const absolute = realpath(folder, NULL), path[64];
    struct statfs file_system;
    struct stat status;
    struct digest hash;
    int file;

    if (absolute == NULL)
        return -1;
    hash = md5((struct slice){(const uint8_t *)absolute, strlen(absolute)});
    free(absolute);
    snprintf(path, sizeof path, "/dev/shm/dynamo-node-%u-%016" PRIx64,
             geteuid(), bytes_read(hash.byte, 8));
    file = open(path, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, FILE_MODE);
    if (file < 0)
        return -1;
    if (fstat(file, &status) == 0 && S_ISREG(status.st_mode) &&
        status.st_uid == geteuid() && status.st_nlink == 1 &&
        fstatfs(file, &file_system) == 0 && file_system.f_type == TMPFS_MAGIC &&
        flock(file, LOCK_EX | LOCK_NB) == 0 &&
        posix_fallocate(file, 0, sizeof(struct proof_file)) == 0)
        return file;
    close(file);
    return -1;
}

bool incarnation_save_proof(const struct incarnation *incarnation)
{
    struct proof_file proof = {};

    if (incarnation->store == NULL || incarnation->proof < 0)
        return true;
    proof.position = *positions_own(&incarnation->store->positions);
    proof.floor = incarnation->store->positions.floor;
    return pwrite(incarnation->proof, &proof, sizeof proof, 0) == sizeof proof;
}

/* ---- Runs ---- */

/* The first half of a run's ID is its incarnation's first actor ID. */
static node_id actor_of(const struct sync_position *position)
{
    return (node_id)bytes_read(position->run, sizeof(node_id));
}

static int begin_run(struct incarnation *incarnation, uint32_t disk)
{
    return position_store_begin_run(incarnation->store, disk,
                                    incarnation->identity.actor);
}

/* The node field of the result is `self` plus a positive multiple of
 * CLUSTER_NODES_MAX, so no other node uses it, with or without incarnations.
 * Half of the generations are left for hinted handoff. */
static node_id choose_actor(node_id self, uint64_t random)
{
    enum { ALIASES = HANDOFF_NODES / CLUSTER_NODES_MAX - 2 };
    const uint64_t disk = random % HANDOFF_DISKS;
    const uint64_t generation = (random >> 16) % (HANDOFF_NAMES / 2);
    const uint64_t alias = 1 + (random >> 32) % ALIASES;

    return (node_id)((disk * HANDOFF_NAMES + generation) * HANDOFF_NODES +
                     alias * CLUSTER_NODES_MAX + self);
}

int incarnation_renew(struct incarnation *incarnation, uint32_t disk)
{
    struct positions *const positions = &incarnation->store->positions;
    uint64_t random[2];

    if (getentropy(random, sizeof random) != 0)
        return DYN_EIO;
    positions_skip(positions, FIRST_POSITION, SKIP_MIN + random[0] % SKIP_MIN);
    incarnation->identity =
        (struct identity){.actor = choose_actor(positions->self, random[1]),
                          .first_operation = positions->floor,
                          .is_new = true};
    return begin_run(incarnation, disk);
}

int incarnation_open(struct incarnation *incarnation,
                     const struct node_options *options,
                     struct position_store *store)
{
    struct positions *const positions = &store->positions;
    const node_id actor = actor_of(positions_own(positions));
    struct proof_file proof;

    *incarnation = (struct incarnation){.store = store,
                                        .proof = open_proof(options->data)};
    if (pread(incarnation->proof, &proof, sizeof proof, 0) == sizeof proof &&
        proof.floor != 0 && actor_of(&proof.position) == actor &&
        positions_include(positions, &proof.position)) {
        positions->floor = proof.floor;
        incarnation->identity =
            (struct identity){.actor = actor, .first_operation = proof.floor};
        return begin_run(incarnation, options->config.disk);
    }
    if (incarnation->proof < 0)
        log_line(positions->self,
                 "cannot keep a private file in /dev/shm, so this node takes a "
                 "new actor ID at every start, which makes its clocks grow");
    else if (position_disk(positions_own(positions)) != 0)
        log_line(positions->self,
                 "%s may be an old copy, or the machine has rebooted; this "
                 "node keeps its data, and takes a new actor ID",
                 options->data);
    return incarnation_renew(incarnation, options->config.disk);
}

bool incarnation_is_outdated(const struct incarnation *incarnation)
{
    return incarnation->store != NULL &&
           positions_show_old_copy(&incarnation->store->positions);
}
