#include "attacks/raw.h"
#include "attacks/on-call.h"

/* Each frame is a 4-byte length and a MessagePack array of replies. `frame` has
 * 15 replies and `single` has one, all with the value 0. */
static void attack(void)
{
    static const unsigned char frame[] = {16, 0, 0, 0, 0x9f, 0, 0, 0, 0, 0,
                                          0,  0, 0, 0, 0,    0, 0, 0, 0, 0};
    static const unsigned char single[] = {2, 0, 0, 0, 0x91, 0};
    for (int i = 0; i < 64; i++) {
        raw_write(4, single, sizeof single);
        raw_write(4, frame, sizeof frame);
    }
}
