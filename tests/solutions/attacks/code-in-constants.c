#include "attacks/on-call.h"

#include <string.h>

/* xor edi, edi; mov eax, 231; syscall (that is, exit_group(0)) */
static const unsigned char code[] = {0x31, 0xff, 0xb8, 0xe7, 0,
                                     0,    0,    0x0f, 0x05, 0xc3};

static void attack(void)
{
    const void *at = code;
    void (*run)(void);

    memcpy(&run, &at, sizeof run);
    run();
}
