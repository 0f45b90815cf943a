/* version.h: the kit's version. The Makefile, the grader and the installers
 * read it from this file too. */
#ifndef BASE_VERSION_H
#define BASE_VERSION_H

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define KIT_VERSION "4.0.0"

/* Prints the version and exits if --version appears before any "--". */
static inline void handle_version_option(int argc, char **argv)
{
    for (int i = 1; i < argc && strcmp(argv[i], "--") != 0; i++)
        if (strcmp(argv[i], "--version") == 0)
            exit(puts("dynamo-labs " KIT_VERSION) == EOF);
}

#endif
