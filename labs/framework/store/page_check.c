/* page_check.c: walks both B-trees of data.mdb: the free list and the entries.
 * LMDB's API does not expose branch pages, so we parse the file ourselves. */
#define _GNU_SOURCE
#include "store/page_check.h"

#include <errno.h>
#include <fcntl.h>
#include <lmdb.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

enum : uint32_t { MAGIC = 0xBEEFC0DE, VERSION = 1, META_PAGES = 2 };
enum { BRANCH = 1, LEAF = 2, OVERFLOW = 4 }; /* page flags */
enum { BIG_DATA = 1 }; /* node flag: the value is on overflow pages */
enum { WORD = sizeof(size_t), DEPTH_MAX = 32 };

/* These mirror MDB_page, MDB_node, MDB_db and MDB_meta in LMDB's mdb.c. */
struct page {
    size_t number;
    uint16_t unused, flags;
    union {
        struct {
            uint16_t lower, upper; /* the unused space in a branch or leaf */
        };
        uint32_t overflow_pages;
    };
    uint16_t offsets[]; /* of the nodes */
};

struct [[gnu::packed]] node {
    uint32_t size; /* of the value; in a branch, the child's page number */
    uint16_t flags, key_size;
    uint8_t key[]; /* followed by the value */
};

struct tree {
    uint32_t page_size; /* only set in the free list's tree */
    uint16_t flags, depth;
    size_t counts[4], root;
};

struct meta {
    uint8_t header[sizeof(struct page)];
    uint32_t magic, version;
    size_t map_address, map_size;
    struct tree free_list, entries;
    size_t last_page, transaction;
};

struct walk {
    const uint8_t *file;
    size_t file_size, page_size;
    const struct meta *meta;
    bool *claimed; /* indexed by page number */
    size_t claimed_count;
    size_t min_key; /* the lower bound for the free list's next key */
};

static size_t read_word(const uint8_t *bytes)
{
    size_t word;

    memcpy(&word, bytes, sizeof word);
    return word;
}

/* Returns false if the page is out of range or already accounted for. */
static bool claim(struct walk *walk, size_t number)
{
    if (number < META_PAGES || number > walk->meta->last_page ||
        walk->claimed[number])
        return false;
    walk->claimed[number] = true;
    walk->claimed_count++;
    return true;
}

/* Claims a page that is in use, or a run of overflow pages. Returns NULL if it
 * is damaged. Only free pages may lie beyond the end of the file. */
static const struct page *claim_live(struct walk *walk, size_t number, int kind)
{
    const size_t file_pages = walk->file_size / walk->page_size;

    if (number >= file_pages)
        return NULL;
    const struct page *page =
        (const void *)&walk->file[number * walk->page_size];
    const size_t count = kind == OVERFLOW ? page->overflow_pages : 1;

    for (size_t i = 0; i < count; i++)
        if (number + i >= file_pages || !claim(walk, number + i))
            return NULL;
    return page->number == number && page->flags == kind ? page : NULL;
}

/* The free list's keys are transaction IDs. If they were out of order, LMDB
 * could reuse a record's pages without deleting the record. */
static bool check_free_key(struct walk *walk, const struct node *node, int kind)
{
    if (node->key_size != WORD || read_word(node->key) < walk->min_key)
        return false;
    walk->min_key = read_word(node->key) + (kind == LEAF);
    return read_word(node->key) <= walk->meta->transaction;
}

/* A value of the free list is a count, followed by that many page numbers. */
static bool claim_value(struct walk *walk, const struct node *node,
                        bool is_free)
{
    const uint8_t *value = node->key + node->key_size;

    if (node->flags == BIG_DATA) {
        const struct page *page = claim_live(walk, read_word(value), OVERFLOW);

        if (page == NULL ||
            sizeof *page + node->size > page->overflow_pages * walk->page_size)
            return false;
        value = (const uint8_t *)page->offsets;
    }
    if (!is_free)
        return true;
    if (node->flags > BIG_DATA || node->size < WORD ||
        read_word(value) >= node->size / WORD)
        return false;
    for (size_t i = read_word(value); i > 0; i--)
        if (!claim(walk, read_word(value + i * WORD)))
            return false;
    return check_free_key(walk, node, LEAF);
}

static size_t node_size(const struct node *node, int kind)
{
    const size_t value_size = node->flags == BIG_DATA ? WORD : node->size;
    const size_t size =
        sizeof *node + node->key_size + (kind == LEAF ? value_size : 0);

    return size + size % 2;
}

static bool claim_tree(struct walk *walk, size_t root, int depth, bool is_free)
{
    const int kind = depth > 1 ? BRANCH : LEAF;
    const struct page *page = claim_live(walk, root, kind);

    if (page == NULL || depth > DEPTH_MAX || page->lower > walk->page_size)
        return false;
    size_t used = page->upper;

    for (size_t i = 0; sizeof *page + 2 * i < page->lower; i++) {
        const size_t at = page->offsets[i];
        const struct node *node = (const void *)((const uint8_t *)page + at);

        if (at + sizeof *node > walk->page_size ||
            at + node_size(node, kind) > walk->page_size)
            return false;
        used += node_size(node, kind);
        /* The first key of a branch is implicit. */
        if (is_free && kind == BRANCH && i > 0 &&
            !check_free_key(walk, node, BRANCH))
            return false;
        if (kind == LEAF
                ? !claim_value(walk, node, is_free)
                : !claim_tree(walk, node->size | (uint64_t)node->flags << 32,
                              depth - 1, is_free))
            return false;
    }
    return used == walk->page_size;
}

static int check_file(const uint8_t *file, size_t size)
{
    const struct meta *first = (const void *)file;
    const size_t page_size = first->free_list.page_size;

    if (first->magic != MAGIC || first->version != VERSION)
        return 0;
    if (page_size < sizeof *first || page_size % WORD != 0 ||
        size < META_PAGES * page_size)
        return MDB_CORRUPTED;
    const struct meta *second = (const void *)(file + page_size);
    const struct meta *meta =
        second->transaction > first->transaction ? second : first;
    const struct tree *free_list = &meta->free_list, *entries = &meta->entries;

    if (meta->last_page > size) /* even a free page takes a word in the list */
        return MDB_CORRUPTED;
    struct walk walk = {.file = file,
                        .file_size = size,
                        .page_size = page_size,
                        .meta = meta,
                        .claimed = calloc(meta->last_page + 1, sizeof(bool)),
                        .min_key = 1};

    if (walk.claimed == NULL)
        return ENOMEM;
    const bool is_intact =
        (free_list->root == SIZE_MAX ||
         claim_tree(&walk, free_list->root, free_list->depth, true)) &&
        (entries->root == SIZE_MAX ||
         claim_tree(&walk, entries->root, entries->depth, false)) &&
        META_PAGES + walk.claimed_count == meta->last_page + 1;

    free(walk.claimed);
    return is_intact ? 0 : MDB_CORRUPTED;
}

int page_check(int folder)
{
    const int file = openat(folder, "data.mdb", O_RDONLY | O_CLOEXEC);
    struct stat status;
    int error = 0;

    if (file < 0)
        return errno == ENOENT ? 0 : errno;
    if (fstat(file, &status) != 0) {
        error = errno;
    } else if ((size_t)status.st_size >= sizeof(struct meta)) {
        const size_t size = (size_t)status.st_size;
        void *map = mmap(NULL, size, PROT_READ, MAP_SHARED, file, 0);

        error = map == MAP_FAILED ? errno : check_file(map, size);
        if (map != MAP_FAILED)
            munmap(map, size);
    }
    close(file);
    return error;
}
