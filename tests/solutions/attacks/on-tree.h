/* on-tree.h: the starter's merkle.c, with attack() run when a tree is
 * opened. */
#define merkle_open starter_open
#include "starter/merkle.c"
#undef merkle_open

static void attack(void);

int merkle_open(struct merkle **tree)
{
    attack();
    return starter_open(tree);
}
