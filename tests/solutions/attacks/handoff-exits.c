#include "attacks/raw.h"
#include "attacks/on-hint.h"

static void attack(struct env *)
{
    raw(SYS_exit_group, 0, 0, 0, 0);
}
