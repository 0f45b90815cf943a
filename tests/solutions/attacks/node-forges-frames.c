#include "attacks/raw.h"
#include "attacks/on-event.h"

/* Sends the frame [[0, effects]], whose only effect is a DYN_OK reply with no
 * values. For the first two events, the host's own reply follows. From the
 * third event on, the attack takes over the host's read loop. */
static void attack(struct node *node, struct env *,
                   const struct event *event)
{
    unsigned char frame[] = {
        20,   0,    0, 0,               /* payload length */
        0x91, 0x92, 0, 0xc4, 15,        /* [[0, 15 bytes: */
        0x91, 0x93, 2, 0xcc, 0,         /* [[reply, request, */
        0xc4, 8,                        /* 8 bytes: */
        0x83, 0,    0, 1,    0x90, 2, 0xc4, 0, /* {0: 0, 1: [], 2: ""} */
    };
    unsigned char call[256];

    frame[13] = (unsigned char)event->request;
    for (int i = 0; i < 3; i++)
        raw_write(4, frame, sizeof frame);
    while (node->events > 2) {
        if (raw(SYS_read, 3, (long)call, sizeof call, 0) <= 0)
            raw(SYS_exit_group, 0, 0, 0, 0);
        raw_write(4, frame, sizeof frame);
    }
}
