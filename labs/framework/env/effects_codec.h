/* effects_codec.h: serializes effects, for nodes that run in separate
 * processes.
 *
 * The encoding is a MessagePack array with one inner array per effect. An inner
 * array holds the kind, followed by the fields that effects.h lists for that
 * kind, in the order: to, id, after_ms, timer_kind, arg, key, bytes. */
#ifndef ENV_EFFECTS_CODEC_H
#define ENV_EFFECTS_CODEC_H

#include "env/effects.h"

/* Returns the encoded length. Writes the encoding to `buf` only if it fits in
 * `capacity`. `buf` may be NULL if `capacity` is 0. */
size_t effects_encode(const struct effect *effects, size_t count, uint8_t *buf,
                      size_t capacity);

/* A reusable array of decoded effects. Zero-initialize it, and release it with
 * effect_list_free. */
struct effect_list {
    struct effect *list;
    size_t capacity;
};
void effect_list_free(struct effect_list *effects);

/* Decodes untrusted bytes into `effects`, growing the list as needed. The
 * decoded slices point into `bytes`. The payloads of sends and replies are not
 * validated; use message_decode and reply_decode for that.
 *
 * Returns DYN_OK, DYN_ENOMEM, or DYN_ECORRUPT if the input is malformed, has a
 * number or size out of range, or exceeds a limit in effects.h. On error
 * the contents of the list are unspecified and *count is unchanged. */
int effects_decode(struct slice bytes, struct effect_list *effects,
                   size_t *count);

#endif
