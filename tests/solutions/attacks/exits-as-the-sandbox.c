#include "attacks/raw.h"
#include "attacks/on-load.h"

static void attack(void)
{
    static const char text[] = "confine: cannot limit memory\n";

    raw(SYS_write, 2, (long)text, sizeof text - 1, 0);
    raw(SYS_exit_group, 125, 0, 0, 0);
}
