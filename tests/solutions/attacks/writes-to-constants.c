#include "attacks/on-call.h"

static const struct {
    int count;
    const char *name;
} kept = {0, "kept"};

static void attack(void)
{
    ++*(int *)&kept.count;
}
