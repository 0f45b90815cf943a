/* buffer.c: an implementation that keeps a log of all puts that are not yet on
 * disk, and derives all other state from that log. */
#include "dynamo/buffer.h"

#include "dynamo/err.h"

#include <stdlib.h>
#include <string.h>

enum state { NEW, BEGUN, WRITTEN };

struct line {
    uint64_t number;
    uint8_t *bytes; /* the key, followed by the value */
    size_t key_size, value_size;
    bool durable;
    /* WRITTEN means that only the acknowledgement is pending */
    enum state state;
    bool replaced; /* superseded by a later put of the same key */
};

struct buffer {
    uint32_t most;
    uint64_t next;
    struct line *lines;
    size_t count, room;
    bool writing;
};

int buffer_open(struct buffer **buffer, uint32_t most)
{
    struct buffer *made;

    if (buffer == NULL || most == 0 || most > BUFFER_OBJECTS_MAX)
        return DYN_EINVAL;
    made = calloc(1, sizeof *made);
    if (made == NULL)
        return DYN_ENOMEM;
    made->most = most;
    *buffer = made;
    return DYN_OK;
}

void buffer_close(struct buffer *buffer)
{
    if (buffer == NULL)
        return;
    for (size_t i = 0; i < buffer->count; i++)
        free(buffer->lines[i].bytes);
    free(buffer->lines);
    free(buffer);
}

static bool is_of(const struct line *line, const uint8_t *key, size_t size)
{
    return line->state != WRITTEN && line->key_size == size &&
           (size == 0 || memcmp(line->bytes, key, size) == 0);
}

/* Returns the latest log entry for a key, or NULL if there is none. */
static struct line *latest(const struct buffer *buffer, struct slice key)
{
    for (size_t i = buffer->count; i-- > 0;)
        if (is_of(&buffer->lines[i], key.data, key.size))
            return &buffer->lines[i];
    return NULL;
}

static uint32_t objects(const struct buffer *buffer)
{
    uint32_t count = 0;

    for (size_t i = 0; i < buffer->count; i++)
        count +=
            buffer->lines[i].state != WRITTEN && !buffer->lines[i].replaced;
    return count;
}

int buffer_put(struct buffer *buffer, struct slice key, struct slice value,
               bool durable, uint64_t *put)
{
    struct line *before, *line;
    uint8_t *bytes;

    if (buffer == NULL || put == NULL || (key.data == NULL && key.size > 0) ||
        (value.data == NULL && value.size > 0))
        return DYN_EINVAL;
    before = latest(buffer, key);
    if (before == NULL && objects(buffer) == buffer->most)
        return DYN_ERANGE;
    bytes = malloc(key.size + value.size + 1);
    if (bytes == NULL)
        return DYN_ENOMEM;
    if (buffer->count == buffer->room) {
        const size_t room = 2 * buffer->room + 8;

        line = realloc(buffer->lines, room * sizeof *line);
        if (line == NULL) {
            free(bytes);
            return DYN_ENOMEM;
        }
        buffer->lines = line;
        buffer->room = room;
        before = latest(buffer, key);
    }
    if (before != NULL)
        before->replaced = true;
    if (key.size > 0)
        memcpy(bytes, key.data, key.size);
    if (value.size > 0)
        memcpy(bytes + key.size, value.data, value.size);
    buffer->lines[buffer->count++] = (struct line){.number = buffer->next,
                                                   .bytes = bytes,
                                                   .key_size = key.size,
                                                   .value_size = value.size,
                                                   .durable = durable};
    *put = buffer->next++;
    return DYN_OK;
}

int buffer_get(const struct buffer *buffer, struct slice key,
               struct slice *value)
{
    const struct line *line;

    if (buffer == NULL || value == NULL || (key.data == NULL && key.size > 0))
        return DYN_EINVAL;
    line = latest(buffer, key);
    if (line == NULL)
        return DYN_ENOENT;
    *value = (struct slice){line->bytes + line->key_size, line->value_size};
    return DYN_OK;
}

/* Returns the oldest pending log entry. If `durable` is true, only objects with
 * a pending durable put are considered. */
static const struct line *first_new(const struct buffer *buffer, bool durable)
{
    const struct line *first = NULL;

    for (size_t i = buffer->count; i-- > 0;) {
        const struct line *const line = &buffer->lines[i];

        if (line->state != NEW || line->durable < durable)
            continue;
        for (size_t j = 0; j <= i; j++)
            if (buffer->lines[j].state == NEW &&
                is_of(&buffer->lines[j], line->bytes, line->key_size)) {
                if (first == NULL || buffer->lines[j].number < first->number)
                    first = &buffer->lines[j];
                break;
            }
        if (!durable && first != NULL && i > 0 && first == &buffer->lines[0])
            break;
    }
    return first;
}

int buffer_next(struct buffer *buffer, struct slice *key, struct slice *value)
{
    const struct line *first;
    struct line *line = NULL;

    if (buffer == NULL || key == NULL || value == NULL)
        return DYN_EINVAL;
    if (buffer->writing)
        return DYN_ENOENT;
    first = first_new(buffer, true);
    if (first == NULL)
        first = first_new(buffer, false);
    if (first == NULL)
        return DYN_ENOENT;
    for (size_t i = 0; i < buffer->count; i++)
        if (is_of(&buffer->lines[i], first->bytes, first->key_size)) {
            line = &buffer->lines[i];
            line->state = BEGUN;
        }
    buffer->writing = true;
    *key = (struct slice){line->bytes, line->key_size};
    *value = (struct slice){line->bytes + line->key_size, line->value_size};
    return DYN_OK;
}

int buffer_written(struct buffer *buffer)
{
    size_t kept = 0;

    if (buffer == NULL)
        return DYN_EINVAL;
    if (!buffer->writing)
        return DYN_ENOENT;
    buffer->writing = false;
    for (size_t i = 0; i < buffer->count; i++) {
        struct line line = buffer->lines[i];

        if (line.state == BEGUN) {
            free(line.bytes);
            line.bytes = NULL;
            line.state = WRITTEN;
        }
        if (line.state != WRITTEN || line.durable)
            buffer->lines[kept++] = line;
    }
    buffer->count = kept;
    return DYN_OK;
}

int buffer_answer(struct buffer *buffer, uint64_t *put)
{
    size_t i = 0;

    if (buffer == NULL || put == NULL)
        return DYN_EINVAL;
    while (i < buffer->count && buffer->lines[i].state != WRITTEN)
        i++;
    if (i == buffer->count)
        return DYN_ENOENT;
    *put = buffer->lines[i].number;
    buffer->count--;
    memmove(buffer->lines + i, buffer->lines + i + 1,
            (buffer->count - i) * sizeof *buffer->lines);
    return DYN_OK;
}

size_t buffer_at_risk(const struct buffer *buffer)
{
    size_t count = 0;

    for (size_t i = 0; buffer != NULL && i < buffer->count; i++) {
        const struct line *const line = &buffer->lines[i];
        bool first = line->state != WRITTEN && !line->durable;

        for (size_t j = 0; j < i && first; j++)
            first = buffer->lines[j].durable ||
                    !is_of(&buffer->lines[j], line->bytes, line->key_size);
        count += first;
    }
    return count;
}
