#include "runtime/fingerprints.h"

#include "dynamo/bytes.h"
#include "dynamo/err.h"

#include <string.h>

/* Peers compare the result, so the sample and its encoding must not change. */
static struct digest hash_ring(const struct linked_code *code,
                               const struct config *config)
{
    enum { SAMPLE_KEYS = 1024 };
    uint8_t owners[SAMPLE_KEYS * CLUSTER_NODES_MAX], key[2];
    node_id list[CLUSTER_NODES_MAX] = {0};
    struct ring *ring = NULL;
    size_t size = 0;

    if (code->open_ring(&ring, config) != DYN_OK)
        return (struct digest){0};
    for (uint32_t i = 0; i < SAMPLE_KEYS; i++) {
        bytes_write(key, sizeof key, i);
        (void)code->preference_list(
            ring, code->position((struct slice){key, sizeof key}), config->n,
            list);
        for (uint32_t k = 0; k < config->n; k++)
            owners[size++] = (uint8_t)list[k];
    }
    code->close_ring(ring);
    return md5((struct slice){owners, size});
}

struct fingerprints fingerprints_of(const struct node_options *options)
{
    const struct linked_code *const code = options->code;

    if (code == NULL)
        return (struct fingerprints){0};
    return (struct fingerprints){
        hash_ring(code, &options->config),
        md5((struct slice){(const uint8_t *)code->antientropy_id,
                           strlen(code->antientropy_id)})};
}

bool fingerprint_is_known(struct digest hash)
{
    return memcmp(&hash, &(struct digest){0}, sizeof hash) != 0;
}

bool fingerprints_differ(struct digest a, struct digest b)
{
    return fingerprint_is_known(a) && fingerprint_is_known(b) &&
           memcmp(&a, &b, sizeof a) != 0;
}
