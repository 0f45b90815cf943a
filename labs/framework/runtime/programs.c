/* programs.c: the capabilities of each lab's program. */
#include "runtime/programs.h"

#include <string.h>

bool program_has_contexts(const char *name)
{
    return strcmp(name, "vclock") == 0 || strcmp(name, "dvv") == 0 ||
           program_is_dynamo(name);
}

bool program_is_dynamo(const char *name)
{
    return strcmp(name, "dynamo") == 0 ||
           strcmp(name, "failure") == 0; /* an alias */
}
