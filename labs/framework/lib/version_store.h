/* version_store.h: the parts of versions.c that only the library uses. */
#ifndef LIB_VERSION_STORE_H
#define LIB_VERSION_STORE_H

#include "dynamo/surroundings.h"
#include "lib/versions.h"

struct version_store {
    const struct version_rules *rules;
    struct surroundings around; /* all NULL in lab 3 */
    node_id self;
    /* The owner that this node represents during the current event. If that is
     * another node, versions_store writes a hint. */
    node_id owner;
};

/* These functions access the sets that the node holds as an owner, and ignore
 * its hints. The slices that they return are borrowed, as with env_get. */
struct slice own_set_get(struct env *env, struct slice key);
int own_set_next(struct env *env, struct slice after, struct slice *key,
                 struct slice *set);
int own_set_merge(struct version_store *store, struct env *env,
                  struct slice key, struct slice set);
int own_set_delete(struct env *env, struct slice key);

#endif
