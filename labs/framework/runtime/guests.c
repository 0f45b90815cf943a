#include "runtime/guests.h"

#include <string.h>
#include <utlist.h>

enum { GUEST_TIMEOUT_MS = 10000 };

void guests_init(struct guests *guests, node_id self, const char *port_name,
                 size_t limit, void (*drop)(void *connection))
{
    *guests = (struct guests){
        .limit = limit, .self = self, .port_name = port_name, .drop = drop};
}

static void evict(struct guests *guests, uint64_t now_ms)
{
    const struct guest *victim = guests->list;

    for (const struct guest *at = victim; at != NULL; at = at->next)
        if (at->same_host > victim->same_host)
            victim = at;
    if (victim == NULL)
        return;
    if (log_is_due(&guests->evictions, now_ms))
        log_line(guests->self,
                 "closed an idle connection from %s: the %s port has reached "
                 "its limit of %zu unauthenticated connections",
                 victim->host, guests->port_name, guests->limit);
    guests->drop(victim->connection);
}

void guests_add(struct guests *guests, struct guest *guest, void *connection,
                uint64_t now_ms)
{
    if (guests->count >= guests->limit)
        evict(guests, now_ms);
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
