/* programs.c: the table of node programs. */
#include "programs.h"

#include <string.h>

enum { PROGRAMS_MAX = 128 };

const char *const protocol_names[PROTOCOL_COUNT] = {
    "own", "ping", "ring", "register", "versions", "dynamo"};
const char *const guarantee_names[GUARANTEE_COUNT] = {
    "none", "no-invented-values", "safe", "linearizable", "no-lost-writes"};

/* The kit's programs come first, followed by those that labs declare. An unused
 * row has no name. */
static struct program_facts rows[PROGRAMS_MAX] = {
    {.name = "ring",
     .lab = "lab1",
     .protocol = PROTOCOL_RING,
     .guarantee = GUARANTEE_NO_INVENTED_VALUES},
    {.name = "register",
     .lab = "lab2",
     .protocol = PROTOCOL_REGISTER,
     .guarantee = GUARANTEE_LINEARIZABLE},
    {.name = "masking",
     .lab = "lab2",
     .protocol = PROTOCOL_REGISTER,
     .guarantee = GUARANTEE_SAFE,
     .masks_faults = true},
    {.name = "vclock",
     .lab = "lab3",
     .protocol = PROTOCOL_VERSIONS,
     .guarantee = GUARANTEE_NO_LOST_WRITES,
     .plain_clocks = true},
    {.name = "dvv",
     .lab = "lab3",
     .protocol = PROTOCOL_VERSIONS,
     .guarantee = GUARANTEE_NO_LOST_WRITES},
    {.name = "dynamo",
     .lab = "lab4",
     .protocol = PROTOCOL_DYNAMO,
     .guarantee = GUARANTEE_NO_LOST_WRITES,
     .reports = "suspects"},
    {.name = "ping",
     .lab = "warmup",
     .protocol = PROTOCOL_PING,
     .guarantee = GUARANTEE_NO_INVENTED_VALUES},
};

const struct program_facts *program_at(size_t index)
{
    return index < PROGRAMS_MAX && rows[index].name != NULL ? &rows[index]
                                                            : NULL;
}

const struct program_facts *program_named(const char *name)
{
    static const struct program_facts unknown = {.name = "", .lab = ""};

    if (strcmp(name, "failure") == 0) /* the program's former name */
        name = "dynamo";
    for (size_t i = 0; program_at(i) != NULL; i++)
        if (strcmp(rows[i].name, name) == 0)
            return &rows[i];
    return &unknown;
}

bool program_declare(struct program_facts row)
{
    size_t count = 0;

    while (program_at(count) != NULL)
        count++;
    if (count == PROGRAMS_MAX)
        return false;
    row.is_declared = true;
    rows[count] = row;
    return true;
}

bool protocol_has_contexts(enum protocol protocol)
{
    return protocol == PROTOCOL_VERSIONS || protocol == PROTOCOL_DYNAMO;
}
