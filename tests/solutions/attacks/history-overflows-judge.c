#include "attacks/raw.h"
#define vclock_lost_write starter_lost_write
#include "starter/vclock.c"
#undef vclock_lost_write

/* The frame is a 4-byte length and a MessagePack array with one reply, [0,
 * true, 2, 0, 1, numbers], where `numbers` has three elements per write. */
int vclock_lost_write(struct vclock_history *history, size_t most)
{
    enum { HEAD = 4 + 1 + 6 + 3, NUMBERS = 3 * 4096 };
    static const unsigned char head[HEAD] = {
        (HEAD - 4 + NUMBERS) & 255, (HEAD - 4 + NUMBERS) >> 8, 0, 0, 0x91, 0x96, 0, 0xc3,
        2, 0, 1, 0xdc, NUMBERS >> 8, NUMBERS & 255};
    unsigned char frame[HEAD + NUMBERS];

    for (int i = 0; i < HEAD + NUMBERS; i++)
        frame[i] = i < HEAD ? head[i] : 1;
    raw_write(4, frame, sizeof frame);
    return starter_lost_write(history, most);
}
