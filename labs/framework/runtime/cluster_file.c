#define _GNU_SOURCE
#include "runtime/cluster_file.h"

#include "runtime/address.h"
#include "runtime/frame.h"
#include "runtime/utf8.h"

#include <ctype.h>
#include <errno.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sysexits.h>

#define NODE_SYNTAX "'node NAME HOST [CLIENT_PORT [PEER_PORT]]'"
#define BYTE_ORDER_MARK "\xef\xbb\xbf"

enum {
    CLIENT_PORT = 7001,
    PEER_PORT_OFFSET = 10000, /* as in Redis Cluster */
    HOST_LENGTH_MAX = 253,
    WORDS_MAX = 5,
};

struct line {
    unsigned number;
    size_t count; /* of words; may exceed WORDS_MAX */
    char *words[WORDS_MAX];
};

void cluster_file_fail(const struct cluster_file *file, unsigned line,
                       const char *format, ...)
{
    va_list arguments;

    fprintf(stderr, "dynamo-node: %s:", file->path);
    if (line > 0)
        fprintf(stderr, "%u:", line);
    fputc(' ', stderr);
    va_start(arguments, format);
    vfprintf(stderr, format, arguments);
    va_end(arguments);
    fputc('\n', stderr);
    exit(EX_USAGE);
}

void cluster_file_resolve(const struct cluster_file *file, const char *path,
                          char *resolved, size_t capacity)
{
    const char *const slash = strrchr(file->path, '/');
    const int prefix =
        slash == NULL || path[0] == '/' ? 0 : (int)(slash + 1 - file->path);

    if (snprintf(resolved, capacity, "%.*s%s", prefix, file->path, path) >=
        (int)capacity)
        cluster_file_fail(file, 0, "the path '%.*s...' is too long",
                          utf8_prefix(resolved, QUOTED_MAX), resolved);
}

void cluster_file_check_host(const struct cluster_file *file, const char *host)
{
    if (file->secret.size == 0 && strcmp(host, ADDRESS_LOOPBACK) != 0)
        cluster_file_fail(file, 0,
                          "%s is not " ADDRESS_LOOPBACK ", so the cluster "
                          "needs a shared secret; add the line 'secret-file "
                          "cluster.secret', and create that file with %s",
                          host, SECRET_COMMAND);
}

/* ---- Nodes ---- */

static bool is_host_name(const char *host)
{
    for (const char *at = host; *at != '\0'; at++)
        if (!isalnum((unsigned char)*at) && strchr(".-_", *at) == NULL)
            return false;
    /* Only digits and dots would be a mistyped address, or a port. */
    return strlen(host) <= HOST_LENGTH_MAX &&
           host[strspn(host, "0123456789.")] != '\0';
}

static const char *read_host(const struct cluster_file *file,
                             const struct line *line)
{
    const char *const host = line->words[2];
    union address address;

    if (strcasecmp(host, "localhost") == 0)
        return ADDRESS_LOOPBACK;
    if (!address_parse(&address, host, 0) && !is_host_name(host))
        cluster_file_fail(file, line->number,
                          "'%.*s' is not a host name or an IP address; "
                          "expected " NODE_SYNTAX
                          ", as in 'node a 192.0.2.1 7001'",
                          utf8_prefix(host, QUOTED_MAX), host);
    if (host[strspn(host, "0.:")] == '\0')
        cluster_file_fail(file, line->number,
                          "other nodes cannot connect to %s; use the machine's "
                          "own address here, and pass --listen=%s",
                          host, host);
    return host;
}

static uint16_t read_port(const struct cluster_file *file,
                          const struct line *line, size_t at, long default_port)
{
    char *end;
    long port;

    if (at >= line->count) {
        if (default_port > UINT16_MAX)
            cluster_file_fail(file, line->number,
                              "the default peer port, %ld, is too high; add a "
                              "peer port after the client port",
                              default_port);
        return (uint16_t)default_port;
    }
    port = strtol(line->words[at], &end, 10);
    if (*end != '\0' || port < 1 || port > UINT16_MAX)
        cluster_file_fail(
            file, line->number, "a port must be 1 to 65535, not '%.*s'",
            utf8_prefix(line->words[at], QUOTED_MAX), line->words[at]);
    return (uint16_t)port;
}

static bool uses_port(const struct cluster_node *node, uint16_t port)
{
    return node->client_port == port || node->peer_port == port;
}

static void check_unique(const struct cluster_file *file, unsigned line,
                         const struct cluster_node *node)
{
    if (node->client_port == node->peer_port)
        cluster_file_fail(file, line,
                          "the client port and the peer port must differ");
    for (size_t i = 0; i < file->node_count; i++) {
        const struct cluster_node *const other = &file->nodes[i];

        if (strcmp(other->name, node->name) == 0)
            cluster_file_fail(file, line, "node %s is listed twice",
                              node->name);
        if (strcasecmp(other->host, node->host) == 0 &&
            (uses_port(other, node->client_port) ||
             uses_port(other, node->peer_port)))
            cluster_file_fail(file, line,
                              "nodes %s and %s use the same port on %s; add a "
                              "different port after the host",
                              other->name, node->name, node->host);
    }
}

static void read_node(struct cluster_file *file, const struct line *line)
{
    struct cluster_node node;

    if (line->count < 3 || line->count > WORDS_MAX)
        cluster_file_fail(file, line->number, "expected " NODE_SYNTAX);
    if (file->node_count == CLUSTER_NODES_MAX)
        cluster_file_fail(file, line->number,
                          "a cluster can have at most %d nodes",
                          CLUSTER_NODES_MAX);
    node.name = line->words[1];
    /* The name is also the name of the node's data folder. */
    if (!cluster_name_is_valid(node.name) || node.name[0] == '.')
        cluster_file_fail(file, line->number,
                          "a node's name must be 1 to %d letters, digits, "
                          "dots, hyphens or underscores, and cannot start with "
                          "a dot",
                          CLUSTER_NAME_MAX);
    node.host = read_host(file, line);
    node.client_port = read_port(file, line, 3, CLIENT_PORT);
    node.peer_port =
        read_port(file, line, 4, node.client_port + PEER_PORT_OFFSET);
    check_unique(file, line->number, &node);
    file->nodes[file->node_count++] = node;
}

/* ---- Settings ---- */

static void read_secret(struct cluster_file *file, const struct line *line)
{
    char path[PATH_MAX];
    const char *why;

    if (file->secret.size > 0)
        cluster_file_fail(file, line->number, "secret-file is set twice");
    cluster_file_resolve(file, line->words[1], path, sizeof path);
    why = secret_read(&file->secret, path);
    if (why != NULL)
        cluster_file_fail(file, line->number,
                          "cannot use the secret file %s: %s", path, why);
    /* Removing the mark would change the secret of an existing cluster. */
    if (memcmp(file->secret.bytes, BYTE_ORDER_MARK, strlen(BYTE_ORDER_MARK)) ==
        0)
        fprintf(stderr,
                "dynamo-node: warning: %s starts with a byte order mark, which "
                "counts as part of the secret; copy the file between machines "
                "without an editor\n",
                path);
}

static void read_setting(struct cluster_file *file, const struct line *line)
{
    char *const name = line->words[0];

    /* Do not quote the line, in case this is the secret file by mistake. */
    if (line->count != 2)
        cluster_file_fail(file, line->number,
                          "expected a setting and one value, as in 'n 3', "
                          "or " NODE_SYNTAX);
    /* Also accept the spellings of make and of scenarios: N, give_up_ms. */
    for (char *at = name; *at != '\0'; at++)
        *at = (char)(*at == '_' ? '-' : tolower((unsigned char)*at));
    if (strcmp(name, "secret-file") == 0) {
        read_secret(file, line);
        return;
    }
    if (strcmp(name, "private") == 0) {
        file->is_private = strcasecmp(line->words[1], "yes") == 0;
        if (!file->is_private && strcasecmp(line->words[1], "no") != 0)
            cluster_file_fail(file, line->number, "private must be yes or no");
        return;
    }
    for (size_t i = 0; i < file->setting_count; i++)
        if (strcmp(file->settings[i].name, name) == 0)
            cluster_file_fail(file, line->number, "%.*s is set twice",
                              utf8_prefix(name, QUOTED_MAX), name);
    if (file->setting_count == CLUSTER_SETTINGS_MAX)
        cluster_file_fail(file, line->number, "there are too many settings");
    file->settings[file->setting_count++] =
        (struct cluster_setting){name, line->words[1], line->number};
}

/* ---- The whole file ---- */

/* Rewrites "n=3" and "n = 3" as "n 3". */
static void remove_equals_sign(char *text)
{
    text += strspn(text, " \t");
    text += strcspn(text, " \t=");
    text += strspn(text, " \t");
    if (text[0] == '=' && text[1] != '=') /* a secret may end in "==" */
        text[0] = ' ';
}

/* Splits a node's HOST:PORT or [IPV6]:PORT into two words. */
static void split_host_and_port(struct line *line)
{
    char *const host = line->words[2];
    char *const colon =
        line->count == 3 || line->count == 4 ? strrchr(host, ':') : NULL;

    if (colon == NULL || !isdigit((unsigned char)colon[1]))
        return;
    if (host[0] == '[' && colon[-1] == ']') {
        line->words[2]++;
        colon[-1] = '\0';
    } else if (colon != strchr(host, ':')) {
        return; /* an IPv6 address without a port */
    }
    *colon = '\0';
    line->words[4] = line->words[3];
    line->words[3] = colon + 1;
    line->count++;
}

static void read_line(struct cluster_file *file, char *text, unsigned number)
{
    struct line line = {.number = number};
    char *word;

    text[strcspn(text, "#")] = '\0';
    remove_equals_sign(text);
    while ((word = strsep(&text, " \t\r")) != NULL)
        if (*word != '\0' && line.count++ < WORDS_MAX)
            line.words[line.count - 1] = word;
    if (line.count == 0)
        return;
    if (strcasecmp(line.words[0], "node") == 0) {
        split_host_and_port(&line);
        read_node(file, &line);
    } else {
        read_setting(file, &line);
    }
}

static void read_text(struct cluster_file *file)
{
    FILE *const stream = fopen(file->path, "re");
    const size_t size =
        stream != NULL ? fread(file->text, 1, sizeof file->text, stream) : 0;

    if (stream == NULL || ferror(stream))
        cluster_file_fail(file, 0, "cannot read the cluster file: %s",
                          strerror(errno));
    fclose(stream);
    if (size > CLUSTER_FILE_SIZE_MAX)
        cluster_file_fail(file, 0, "a cluster file can have at most %d bytes",
                          CLUSTER_FILE_SIZE_MAX);
    for (size_t i = 0; i < size; i++)
        if (iscntrl((unsigned char)file->text[i]) && // NOLINT(*.ArrayBound)
            !isspace((unsigned char)file->text[i]))
            cluster_file_fail(file, 0,
                              "this is not plain text; save the file as UTF-8");
}

void cluster_file_read(struct cluster_file *file, const char *path)
{
    char *rest = file->text;

    file->path = path;
    read_text(file);
    if (strncmp(rest, BYTE_ORDER_MARK, strlen(BYTE_ORDER_MARK)) == 0)
        rest += strlen(BYTE_ORDER_MARK);
    for (unsigned number = 1; rest != NULL; number++)
        read_line(file, strsep(&rest, "\n"), number);
    if (file->node_count == 0)
        cluster_file_fail(
            file, 0, "there are no nodes; add lines of the form " NODE_SYNTAX);
}
