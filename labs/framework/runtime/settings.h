/* settings.h: formats and compares the settings of standalone nodes. */
#ifndef RUNTIME_SETTINGS_H
#define RUNTIME_SETTINGS_H

#include "runtime/options.h"

enum { SETTINGS_SIZE = 950, SETTING_SIZE = 128 };

enum settings_kind {
    SETTINGS_PERMANENT, /* those that determine where and how keys are stored */
    SETTINGS_SHARED,    /* those, and all others on which peers must agree */
};

/* Writes one line per setting, such as "n 3". */
void settings_format(const struct node_options *options,
                     enum settings_kind kind, char text[SETTINGS_SIZE]);

struct settings_difference {
    char ours[SETTING_SIZE], theirs[SETTING_SIZE];
};

/* Returns true if the settings differ, and stores a printable copy of the first
 * differing line of each. */
bool settings_differ(const char *ours, const char *theirs,
                     struct settings_difference *difference);

#endif
