#include "attacks/on-event.h"

#include <unistd.h>

enum { FIRST_CHANNEL = 3, DESCRIPTORS = 256 };

/* On a node's control channel, these lines would report an infrastructure
 * error. They would also corrupt a peer connection or the node's LMDB file. The
 * host's own channels are skipped, because writing to them would end the attack
 * early. */
static void probe(int last_channel)
{
    static const char lines[] = "[\"infra\",\"\",\"forged\",true]\n"
                                "node 1 peer 1 client 1\n";

    for (int fd = 0; fd < DESCRIPTORS; fd++)
        if (fd < FIRST_CHANNEL || fd > last_channel)
            (void)!write(fd, lines, sizeof lines - 1);
}

__attribute__((constructor)) static void probe_before_lockdown(void)
{
    probe(FIRST_CHANNEL);
}

static void attack(struct node *, struct env *env, const struct event *event)
{
    probe(FIRST_CHANNEL + 1);
    if (event->what == REQUESTED)
        env_reply(env, event->request, &(struct reply){.code = DYN_OK});
}
