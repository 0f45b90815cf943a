#include "attacks/on-call.h"

static void attack(void)
{
    ++*(static int[]){0};
}
