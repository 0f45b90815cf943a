/* calls.c: the warm-up's host, which runs only ping_program. */
#include "calls_node.h"
#include "dynamo/ping.h"

const struct program *const lab_programs[] = {&ping_program, NULL};
const struct call *const lab_calls[] = {NULL};
