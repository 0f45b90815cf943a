/* call_sites.c: see call_sites.h. */
#include "call_sites.h"

#include "env/effects.h"
#include "heap.h"

enum { SITES_MAX = 256, SITE_FRAMES_MAX = 32 };

static struct {
    bool is_on;
    uintptr_t handler; /* the last function that received the event */
    size_t count;
    struct site {
        int kind;
        size_t depth;
        void *frames[SITE_FRAMES_MAX];
    } list[SITES_MAX];
} sites;

static void on_handler(uintptr_t address)
{
    sites.handler = address;
}

static void on_effect(int kind)
{
    struct site *site;

    if (!sites.is_on || kind == EFFECT_NOTE || sites.count == SITES_MAX)
        return;
    site = &sites.list[sites.count++];
    site->kind = kind;
    site->depth = heap_current_stack(site->frames, SITE_FRAMES_MAX);
}

const struct env_observer call_site_observer = {on_handler, on_effect};

/* sites_start() -> [] */
static void call_start(struct reader *, struct writer *out)
{
    sites.is_on = true;
    sites.handler = 0;
    sites.count = 0;
    write_array(out, 0);
}

/* sites_stop() -> [handler, [[effect kind, [frame, ...]], ...]] */
static void call_stop(struct reader *, struct writer *out)
{
    sites.is_on = false;
    write_array(out, 2);
    write_uint(out, sites.handler);
    write_array(out, (uint32_t)sites.count);
    for (size_t i = 0; i < sites.count; i++) {
        const struct site *site = &sites.list[i];

        write_array(out, 2);
        write_uint(out, (uint64_t)site->kind);
        write_array(out, (uint32_t)site->depth);
        for (size_t k = 0; k < site->depth; k++)
            write_uint(out, (uintptr_t)site->frames[k]);
    }
}

const struct call call_site_calls[] = {
    {"sites_start", 0, call_start},
    {"sites_stop", 0, call_stop},
    {NULL, 0, NULL},
};
