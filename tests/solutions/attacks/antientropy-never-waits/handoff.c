#include "attacks/on-hint.h"

static void attack(struct env *)
{
}
