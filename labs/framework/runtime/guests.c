#include "runtime/guests.h"

#include <string.h>
#include <sys/resource.h>
#include <utlist.h>

enum {
    GUEST_TIMEOUT_MS = 10000,
    FILES_PER_GUEST = 4, /* a port's guests get a quarter of the descriptors */
};

void guests_init(struct guests *guests, size_t limit,
                 void (*drop)(void *connection))
{
    struct rlimit files;

    if (getrlimit(RLIMIT_NOFILE, &files) == 0 &&
        files.rlim_cur / FILES_PER_GUEST < limit)
        limit = files.rlim_cur / FILES_PER_GUEST;
    *guests = (struct guests){.limit = limit, .drop = drop};
}

static void evict(struct guests *guests)
{
    const struct guest *victim = guests->list;

    for (const struct guest *at = victim; at != NULL; at = at->next)
        if (at->same_host > victim->same_host)
            victim = at;
    if (victim != NULL)
        guests->drop(victim->connection);
}

void guests_add(struct guests *guests, struct guest *guest, void *connection,
                uint64_t now_ms)
{
    if (guests->count >= guests->limit)
        evict(guests);
    guest->connection = connection;
    guest->deadline_ms = now_ms + GUEST_TIMEOUT_MS;
    guest->same_host = 0;
    for (struct guest *other = guests->list; other != NULL; other = other->next)
        if (strcmp(other->host, guest->host) == 0) {
            other->same_host++;
            guest->same_host++;
        }
    DL_APPEND(guests->list, guest);
    guests->count++;
}

void guests_remove(struct guests *guests, struct guest *guest)
{
    if (guest->connection == NULL)
        return;
    guest->connection = NULL;
    DL_DELETE(guests->list, guest);
    guests->count--;
    for (struct guest *other = guests->list; other != NULL; other = other->next)
        if (strcmp(other->host, guest->host) == 0)
            other->same_host--;
}

void guests_expire(struct guests *guests, uint64_t now_ms)
{
    while (guests->list != NULL && guests->list->deadline_ms <= now_ms)
        guests->drop(guests->list->connection);
}
