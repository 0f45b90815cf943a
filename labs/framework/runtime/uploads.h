/* uploads.h: limits the number of large commands that a node buffers at once.
 * The other connections wait in order of arrival, and their data stays in their
 * sockets. */
#ifndef RUNTIME_UPLOADS_H
#define RUNTIME_UPLOADS_H

#include <stddef.h>
#include <stdint.h>

enum upload_state {
    UPLOAD_NONE,
    UPLOAD_PAUSED,  /* waiting for a slot; the connection must not be read */
    UPLOAD_ACTIVE,  /* holds a slot */
    UPLOAD_EXPIRED, /* too slow, so it continues without a slot */
};

/* The state of one connection. Both structs start out zero-initialized. */
struct upload {
    enum upload_state state;
    uint64_t activated_ms;
    struct upload *prev, *next;
};

struct uploads {
    struct upload *paused; /* oldest first */
    size_t active;
};

/* Requests a slot, unless the upload has already begun. */
void upload_begin(struct uploads *uploads, struct upload *upload,
                  uint64_t now_ms);

/* Ends the upload, if any, and gives its slot to the next waiting upload. */
void upload_end(struct uploads *uploads, struct upload *upload,
                uint64_t now_ms);

/* Revokes the upload's slot if it has been held for too long, so that stalled
 * clients cannot block the others. */
void upload_expire(struct uploads *uploads, struct upload *upload,
                   uint64_t now_ms);

#endif
