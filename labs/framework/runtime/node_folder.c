#define _GNU_SOURCE
#include "runtime/node_folder.h"

#include "runtime/log.h"
#include "runtime/settings.h"
#include "store/errors.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sysexits.h>
#include <unistd.h>

enum {
    FOLDER_MODE = 0700,
    DISK_LINE_SIZE = 8 + 1 + 16 + 1,
    DISKS_SIZE = CLUSTER_NODES_MAX * DISK_LINE_SIZE + 1,
};

/* ---- Files ---- */

static bool fail(const struct node_folder *folder, const char *verb,
                 const char *path)
{
    log_line(folder->options->config.self,
             "cannot %s %s: %s; check the data folder, or choose another with "
             "--data",
             verb, path, strerror(errno));
    return false;
}

static void path_of(const struct node_folder *folder, const char *name,
                    char path[PATH_SIZE])
{
    snprintf(path, PATH_SIZE, "%s/%s", folder->options->data, name);
}

/* Creates the store's folder and its ancestors. */
static bool create_folders(const struct node_folder *folder)
{
    char path[PATH_SIZE];

    path_of(folder, "store/", path);
    for (char *at = path; (at = strchr(at + 1, '/')) != NULL;) {
        *at = '\0';
        if (mkdir(path, FOLDER_MODE) != 0 && errno != EEXIST)
            return fail(folder, "create", path);
        *at = '/';
    }
    return true;
}

/* Reads a file into a string. A missing file counts as empty. */
static bool read_file(const struct node_folder *folder, const char *name,
                      char *text, size_t capacity)
{
    char path[PATH_SIZE];
    FILE *file;
    bool ok;

    path_of(folder, name, path);
    text[0] = '\0';
    file = fopen(path, "re");
    if (file == NULL)
        return errno == ENOENT || fail(folder, "read", path);
    text[fread(text, 1, capacity - 1, file)] = '\0';
    ok = !ferror(file) || fail(folder, "read", path);
    fclose(file);
    return ok;
}

/* Replaces a file atomically. The store's lock excludes other writers. */
static bool write_file(const struct node_folder *folder, const char *name,
                       const char *text)
{
    char path[PATH_SIZE], temporary[PATH_SIZE];
    FILE *file;
    int parent;
    bool ok;

    path_of(folder, name, path);
    path_of(folder, "temporary", temporary);
    file = fopen(temporary, "we");
    if (file == NULL)
        return fail(folder, "write", path);
    ok =
        fputs(text, file) >= 0 && fflush(file) == 0 && fsync(fileno(file)) == 0;
    if (fclose(file) != 0 || !ok || rename(temporary, path) != 0)
        return fail(folder, "write", path);
    parent = open(folder->options->data, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (parent >= 0) {
        (void)fsync(parent); /* not all file systems support it */
        close(parent);
    }
    return true;
}

/* ---- Settings ---- */

static bool check_settings(struct node_folder *folder)
{
    const struct node_options *const options = folder->options;
    char current[SETTINGS_SIZE], saved[SETTINGS_SIZE];
    struct settings_difference difference;

    if (!read_file(folder, "settings", saved, sizeof saved))
        return false;
    folder->has_settings = saved[0] != '\0';
    settings_format(options, SETTINGS_PERMANENT, current);
    if (!folder->has_settings || !settings_differ(current, saved, &difference))
        return true;
    log_line(options->config.self,
             "%s was created with '%s', but %s now has '%s'; undo that change, "
             "or start a new cluster in another folder with --data",
             options->data, difference.theirs, options->file.path,
             difference.ours);
    return false;
}

bool node_folder_save_settings(const struct node_folder *folder)
{
    char text[SETTINGS_SIZE];

    settings_format(folder->options, SETTINGS_PERMANENT, text);
    return folder->has_settings || write_file(folder, "settings", text);
}

/* ---- Disks ---- */

static void format_disks(const struct node_folder *folder,
                         char text[DISKS_SIZE])
{
    for (size_t i = 0; i < folder->options->file.node_count; i++)
        snprintf(text + i * DISK_LINE_SIZE, DISK_LINE_SIZE + 1,
                 "%08" PRIx32 " %016" PRIx64 "\n", folder->disks[i + 1].number,
                 folder->disks[i + 1].store_id);
}

static bool read_disks(struct node_folder *folder)
{
    char text[DISKS_SIZE], expected[DISKS_SIZE] = "", *at = text;

    if (!read_file(folder, "disks", text, sizeof text))
        return false;
    for (size_t id = 1; id <= folder->options->file.node_count; id++) {
        folder->disks[id].number = (uint32_t)strtoul(at, &at, 16);
        folder->disks[id].store_id = strtoull(at, &at, 16);
    }
    format_disks(folder, expected);
    if (text[0] == '\0' || strcmp(text, expected) == 0)
        return true;
    log_line(folder->options->config.self,
             "%s/disks is damaged; delete that file", folder->options->data);
    return false;
}

bool node_folder_save_disk(struct node_folder *folder, node_id node,
                           struct disk_id disk)
{
    const struct disk_id previous = folder->disks[node];
    char text[DISKS_SIZE] = "";

    if (previous.number == disk.number && previous.store_id == disk.store_id)
        return true;
    folder->disks[node] = disk;
    format_disks(folder, text);
    if (write_file(folder, "disks", text))
        return true;
    folder->disks[node] = previous;
    return false;
}

/* ---- Old copies ---- */

void node_folder_stop(struct node_folder *folder, const char *why)
{
    log_line(folder->options->config.self, "stopping: %s", why);
    new_files_remove(folder->new_files);
    _Exit(EX_SOFTWARE);
}

/* The verdict is saved, so that it also holds if the node is restarted while
 * that peer is down. */
static void stop_if_old_copy(struct node_folder *folder, const char *peer)
{
    const struct node_options *const options = folder->options;
    const struct positions *const positions = &folder->positions.positions;
    struct store *const store = &folder->positions.store;
    char why[PATH_SIZE + 512];

    if (!positions_show_old_copy(positions) ||
        incarnation_is_supported(options))
        return;
    (void)store->engine->sync(store);
    snprintf(why, sizeof why,
             "%s is out of date: %s has seen a later state of this node, so "
             "new writes would be lost; put this node's latest folder back, or "
             "else restore all nodes from the same backup. " KEEP_FOLDERS,
             options->data, peer);
    node_folder_stop(folder, why);
}

void node_folder_check_positions(struct node_folder *folder, node_id peer,
                                 const struct known_positions *known)
{
    positions_check_own(&folder->positions.positions, &known->direct);
    positions_check_own(&folder->positions.positions, &known->relayed);
    stop_if_old_copy(folder, folder->options->file.nodes[peer - 1].name);
}

int node_folder_merge_positions(struct node_folder *folder, node_id peer,
                                struct slice list)
{
    if (list.size !=
        folder->options->file.node_count * sizeof(struct sync_position))
        return DYN_ECORRUPT;
    positions_merge(&folder->positions.positions, peer,
                    (const struct sync_position *)list.data);
    stop_if_old_copy(folder, folder->options->file.nodes[peer - 1].name);
    return DYN_OK;
}

int node_folder_begin_run(struct node_folder *folder, struct store *store)
{
    const struct config *const config = &folder->options->config;
    const int rv = position_store_open(&folder->positions, store, config->self,
                                       config->member_count);

    if (rv != DYN_OK)
        return rv;
    if (incarnation_is_supported(folder->options))
        return incarnation_open(&folder->incarnation, folder->options,
                                &folder->positions);
    /* Deleting `disks` is how an operator makes a node forget its peers. */
    if (folder->disks[config->self].number == 0)
        positions_forget_reports(&folder->positions.positions);
    stop_if_old_copy(folder, "a peer");
    return position_store_begin_run(&folder->positions, config->disk, 0);
}

/* ---- Opening ---- */

static void list_new_files(const struct node_folder *folder)
{
    static const char *const names[] = {"store", "settings", "disks",
                                        "temporary"};
    char path[PATH_SIZE];

    new_files_add(folder->new_files, folder->options->data);
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        path_of(folder, names[i], path);
        new_files_add(folder->new_files, path);
    }
}

bool node_folder_open(struct node_folder *folder, struct node_options *options,
                      struct new_files *new_files)
{
    struct config *const config = &options->config;

    *folder = (struct node_folder){.options = options, .new_files = new_files};
    path_of(folder, "store", folder->store);
    path_of(folder, "witness", folder->witness);
    options->store_folder = folder->store;
    if (incarnation_is_supported(options))
        (void)unlink(folder->witness); /* it would become outdated */
    else
        options->witness = folder->witness;
    list_new_files(folder);
    if (!check_settings(folder) || !read_disks(folder) ||
        !create_folders(folder))
        return false;
    if (config->disk < folder->disks[config->self].number)
        config->disk = folder->disks[config->self].number;
    return true;
}
