/* register_program.c: the "register" program. It is a separate member of the
 * archive, so that a register.c can define the program itself. */
#include "lib/register_node.h"

static int node_open(struct node **node, const struct config *config,
                     struct env *env)
{
    return register_open(node, config, env, register_protocol.rules);
}

const struct program register_program = {
    .name = "register",
    .open = node_open,
    .on_request = register_on_request,
    .on_message = register_on_message,
    .on_timer = register_on_timer,
    .close = register_close,
};
