#include "runtime/uploads.h"

#include <utlist.h>

enum { SLOTS = 16, SLOT_TIMEOUT_MS = 500 };

static void activate_next(struct uploads *uploads, uint64_t now_ms)
{
    struct upload *const next = uploads->paused;

    if (next == NULL || uploads->active == SLOTS)
        return;
    DL_DELETE(uploads->paused, next);
    next->state = UPLOAD_ACTIVE;
    next->activated_ms = now_ms;
    uploads->active++;
}

void upload_begin(struct uploads *uploads, struct upload *upload,
                  uint64_t now_ms)
{
    if (upload->state != UPLOAD_NONE)
        return;
    upload->state = UPLOAD_PAUSED;
    DL_APPEND(uploads->paused, upload);
    activate_next(uploads, now_ms);
}

void upload_end(struct uploads *uploads, struct upload *upload, uint64_t now_ms)
{
    if (upload->state == UPLOAD_PAUSED)
        DL_DELETE(uploads->paused, upload);
    else if (upload->state == UPLOAD_ACTIVE)
        uploads->active--;
    upload->state = UPLOAD_NONE;
    activate_next(uploads, now_ms);
}

void upload_expire(struct uploads *uploads, struct upload *upload,
                   uint64_t now_ms)
{
    if (upload->state != UPLOAD_ACTIVE ||
        now_ms - upload->activated_ms < SLOT_TIMEOUT_MS)
        return;
    upload_end(uploads, upload, now_ms);
    upload->state = UPLOAD_EXPIRED;
}
