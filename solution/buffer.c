/* buffer.c: a write buffer that holds objects in memory until they reach the
 * disk (section 6.1).
 *
 * The interface is specified in dynamo/buffer.h. */
#include "dynamo/buffer.h"

#include "dynamo/err.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

/* A buffered object. It is dirty if no disk write has started since its latest
 * put. A plain put is a put that is not durable. */
struct object {
    uint8_t *key, *value; /* owned copies */
    size_t key_size, value_size;
    /* `dirty_durable` and `dirty_plain` record which kinds of put made the
     * object dirty. */
    bool dirty, dirty_durable, dirty_plain;
    uint64_t first_dirty_put; /* the put that made the object dirty */
    bool writing_plain;       /* the write in progress includes a plain put */
    struct object *next;
};

/* A durable put that has not been acknowledged yet. */
struct waiter {
    uint64_t put;
    const struct object *object; /* NULL once the disk write has started */
    bool started, written;
    struct waiter *next;
};

struct buffer {
    uint32_t capacity, count;
    uint64_t next; /* number of the next put */
    struct object *objects;
    struct waiter *waiters; /* sorted by put number */
    struct object *writing; /* the object being written, or NULL */
    /* The value being written. It stays allocated until the write completes,
     * even if a newer put replaces the object's value. */
    uint8_t *written_value;
};

int buffer_open(struct buffer **buffer, uint32_t most)
{
    struct buffer *created;

    if (buffer == NULL || most < 1 || most > BUFFER_OBJECTS_MAX)
        return DYN_EINVAL;
    created = calloc(1, sizeof *created);
    if (created == NULL)
        return DYN_ENOMEM;
    created->capacity = most;
    *buffer = created;
    return DYN_OK;
}

static void free_object(struct object *object)
{
    free(object->key);
    free(object->value);
    free(object);
}

void buffer_close(struct buffer *buffer)
{
    if (buffer == NULL)
        return;
    if (buffer->writing != NULL &&
        buffer->written_value != buffer->writing->value)
        free(buffer->written_value);
    for (struct object *next; buffer->objects != NULL; buffer->objects = next) {
        next = buffer->objects->next;
        free_object(buffer->objects);
    }
    for (struct waiter *next; buffer->waiters != NULL; buffer->waiters = next) {
        next = buffer->waiters->next;
        free(buffer->waiters);
    }
    free(buffer);
}

/* ---- Puts and gets ---- */

static bool is_invalid(struct slice slice)
{
    return slice.data == NULL && slice.size > 0;
}

static struct object *find(const struct buffer *buffer, struct slice key)
{
    struct object *object = buffer->objects;

    while (object != NULL &&
           (object->key_size != key.size ||
            (key.size > 0 && memcmp(object->key, key.data, key.size) != 0)))
        object = object->next;
    return object;
}

/* Returns a heap copy of a slice, which may be empty. Returns NULL if out of
 * memory. */
static uint8_t *copy_of(struct slice slice)
{
    uint8_t *const copy = malloc(slice.size + 1);

    if (copy != NULL && slice.size > 0)
        memcpy(copy, slice.data, slice.size);
    return copy;
}

/* Creates an object that has no value yet. Returns NULL if out of memory. */
static struct object *create_object(struct slice key)
{
    struct object *const created = calloc(1, sizeof *created);

    if (created == NULL)
        return NULL;
    created->key = copy_of(key);
    created->key_size = key.size;
    if (created->key == NULL) {
        free(created);
        return NULL;
    }
    return created;
}

static void append_waiter(struct buffer *buffer, struct waiter *waiter)
{
    struct waiter **at = &buffer->waiters;

    assert(waiter->next == NULL);
    while (*at != NULL)
        at = &(*at)->next;
    *at = waiter;
}

/* Replaces an object's value and takes ownership of `value`. The old value is
 * freed unless it is being written to disk. */
static void set_value(struct buffer *buffer, struct object *object,
                      uint8_t *value, size_t size, bool durable)
{
    assert(value != NULL);
    if (buffer->writing != object || buffer->written_value != object->value)
        free(object->value);
    object->value = value;
    object->value_size = size;
    if (!object->dirty)
        object->first_dirty_put = buffer->next;
    object->dirty = true;
    object->dirty_durable = object->dirty_durable || durable;
    object->dirty_plain = object->dirty_plain || !durable;
}

int buffer_put(struct buffer *buffer, struct slice key, struct slice value,
               bool durable, uint64_t *put)
{
    struct object *object, *created = NULL;
    struct waiter *waiter = NULL;
    uint8_t *copy;

    if (buffer == NULL || put == NULL || is_invalid(key) || is_invalid(value))
        return DYN_EINVAL;
    assert(buffer->count <= buffer->capacity);
    object = find(buffer, key);
    if (object == NULL && buffer->count == buffer->capacity)
        return DYN_ERANGE;
    if (object == NULL)
        object = created = create_object(key);
    if (durable)
        waiter = calloc(1, sizeof *waiter);
    copy = copy_of(value);
    if (object == NULL || copy == NULL || (durable && waiter == NULL)) {
        free(copy);
        free(waiter);
        if (created != NULL)
            free_object(created);
        return DYN_ENOMEM;
    }
    if (created != NULL) {
        created->next = buffer->objects;
        buffer->objects = created;
        buffer->count++;
    }
    set_value(buffer, object, copy, value.size, durable);
    if (durable) {
        waiter->put = buffer->next;
        waiter->object = object;
        append_waiter(buffer, waiter);
    }
    *put = buffer->next++;
    return DYN_OK;
}

int buffer_get(const struct buffer *buffer, struct slice key,
               struct slice *value)
{
    const struct object *object;

    if (buffer == NULL || value == NULL || is_invalid(key))
        return DYN_EINVAL;
    object = find(buffer, key);
    if (object == NULL)
        return DYN_ENOENT;
    *value = (struct slice){object->value, object->value_size};
    return DYN_OK;
}

/* ---- Disk writes ---- */

/* Returns true if `one` should be written before `other`. Objects with a
 * durable put go first, and ties go to the object that has been dirty
 * longer. */
static bool has_priority(const struct object *one, const struct object *other)
{
    assert(one->dirty && other->dirty);
    if (one->dirty_durable != other->dirty_durable)
        return one->dirty_durable;
    return one->first_dirty_put < other->first_dirty_put;
}

int buffer_next(struct buffer *buffer, struct slice *key, struct slice *value)
{
    struct object *found = NULL;

    if (buffer == NULL || key == NULL || value == NULL)
        return DYN_EINVAL;
    if (buffer->writing != NULL)
        return DYN_ENOENT;
    for (struct object *object = buffer->objects; object != NULL;
         object = object->next)
        if (found == NULL || has_priority(object, found))
            found = object;
    if (found == NULL)
        return DYN_ENOENT;
    assert(found->dirty_durable || found->dirty_plain);
    found->writing_plain = found->dirty_plain;
    found->dirty = found->dirty_durable = found->dirty_plain = false;
    for (struct waiter *waiter = buffer->waiters; waiter != NULL;
         waiter = waiter->next)
        if (waiter->object == found) {
            waiter->started = true;
            waiter->object = NULL;
        }
    buffer->writing = found;
    buffer->written_value = found->value;
    *key = (struct slice){found->key, found->key_size};
    *value = (struct slice){found->value, found->value_size};
    return DYN_OK;
}

static void remove_object(struct buffer *buffer, struct object *object)
{
    struct object **at = &buffer->objects;

    assert(buffer->count > 0);
    assert(!object->dirty && object != buffer->writing);
    while (*at != object)
        at = &(*at)->next;
    *at = object->next;
    buffer->count--;
    free_object(object);
}

int buffer_written(struct buffer *buffer)
{
    struct object *written;

    if (buffer == NULL)
        return DYN_EINVAL;
    written = buffer->writing;
    if (written == NULL)
        return DYN_ENOENT;
    for (struct waiter *waiter = buffer->waiters; waiter != NULL;
         waiter = waiter->next)
        waiter->written = waiter->started;
    written->writing_plain = false;
    if (buffer->written_value != written->value)
        free(buffer->written_value);
    buffer->writing = NULL;
    if (!written->dirty)
        remove_object(buffer, written);
    return DYN_OK;
}

int buffer_answer(struct buffer *buffer, uint64_t *put)
{
    struct waiter **at, *ready;

    if (buffer == NULL || put == NULL)
        return DYN_EINVAL;
    for (at = &buffer->waiters; *at != NULL && !(*at)->written;)
        at = &(*at)->next;
    ready = *at;
    if (ready == NULL)
        return DYN_ENOENT;
    assert(ready->started && ready->object == NULL);
    *at = ready->next;
    *put = ready->put;
    free(ready);
    return DYN_OK;
}

size_t buffer_at_risk(const struct buffer *buffer)
{
    size_t count = 0;

    if (buffer == NULL)
        return 0;
    for (const struct object *object = buffer->objects; object != NULL;
         object = object->next)
        count += object->dirty_plain || object->writing_plain;
    return count;
}
