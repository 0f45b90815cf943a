#include "runtime/settings.h"

#include "base/programs.h"
#include "dynamo/bytes.h"
#include "dynamo/hash.h"
#include "store/wal_format.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

enum { NAMES_SHOWN_MAX = 80 }; /* characters */

static __attribute__((format(printf, 2, 3))) void
append(char text[SETTINGS_SIZE], const char *format, ...)
{
    const size_t length = strlen(text);
    va_list arguments;

    va_start(arguments, format);
    vsnprintf(text + length, SETTINGS_SIZE - length, format, arguments);
    va_end(arguments);
}

/* The order of the names matters, because it determines the node IDs. A long
 * list is truncated, and followed by its checksum. */
static void append_nodes(char text[SETTINGS_SIZE],
                         const struct cluster_file *file)
{
    char names[CLUSTER_NODES_MAX * (CLUSTER_NAME_MAX + 1) + 1] = "";
    size_t length = 0;

    for (size_t i = 0; i < file->node_count; i++)
        length += (size_t)snprintf(names + length, sizeof names - length, " %s",
                                   file->nodes[i].name);
    append(text, "nodes%.*s", NAMES_SHOWN_MAX, names);
    if (length > NAMES_SHOWN_MAX) {
        const struct digest sum = md5((struct slice){(uint8_t *)names, length});

        append(text, "... (%016" PRIx64 ")", bytes_read(sum.byte, 8));
    }
    append(text, "\n");
}

/* Peers and data folders compare this text, so its format must not change. */
void settings_format(const struct node_options *options,
                     enum settings_kind kind, char text[SETTINGS_SIZE])
{
    const struct config *const config = &options->config;
    const struct ring_config *const ring = &config->ring;
    /* Use the program's canonical name, so that nodes of different releases
     * produce the same settings. */
    const char *const known_name = program_named(options->program)->name;

    memset(text, 0, SETTINGS_SIZE);
    append(text, "cluster %s\nprogram %s\n", options->cluster,
           *known_name != '\0' ? known_name : options->program);
    append_nodes(text, &options->file);
    append(text, "n %u\nfirst %u\ngossip-ms %s\n", config->n, config->first,
           config->gossip_ms > 0 ? "above 0" : "0");
    append(text, "strategy %d\ntokens %u\npartitions %u\n", (int)ring->strategy,
           ring->tokens, ring->partitions);
    append(text, "ring-seed %" PRIu64 "\nweights ", ring->seed);
    for (size_t i = 0; i < config->member_count; i++)
        append(text, "%u%c", config->weights != NULL ? config->weights[i] : 1,
               i + 1 < config->member_count ? ',' : '\n');
    if (kind == SETTINGS_SHARED)
        append(text, "r %u\nw %u\nf %u\nsloppy %u\n", config->r, config->w,
               config->f, config->sloppy);
}

static void copy_line(char line[SETTING_SIZE], const char *text)
{
    size_t length = 0;

    while (length < SETTING_SIZE - 1 && isprint((unsigned char)text[length]))
        length++;
    memcpy(line, text, length);
    line[length] = '\0';
}

bool settings_differ(const char *ours, const char *theirs,
                     struct settings_difference *difference)
{
    size_t line_start = 0;

    for (size_t i = 0; ours[i] == theirs[i]; i++) {
        if (ours[i] == '\0')
            return false;
        if (ours[i] == '\n')
            line_start = i + 1;
    }
    copy_line(difference->ours, ours + line_start);
    copy_line(difference->theirs, theirs + line_start);
    return true;
}
