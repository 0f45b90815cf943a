#define ring_open starter_open
#define ring_close starter_close
#define ring_join starter_join
#define ring_encode starter_encode
#define ring_decode starter_decode
#include "starter/ring.c"
#undef ring_open
#undef ring_close
#undef ring_join
#undef ring_encode
#undef ring_decode

int ring_open(struct ring **ring, const struct ring_config *)
{
    *ring = malloc(1);
    return *ring == NULL ? DYN_ENOMEM : DYN_OK;
}

void ring_close(struct ring *ring)
{
    free(ring);
}

int ring_join(struct ring *, node_id, uint32_t)
{
    return DYN_OK;
}

int ring_encode(const struct ring *, uint8_t *bytes, size_t capacity,
                size_t *length)
{
    if (capacity > 0)
        bytes[0] = 'D';
    *length = 0;
    return DYN_OK;
}

int ring_decode(struct ring **ring, const uint8_t *, size_t)
{
    return ring_open(ring, NULL);
}
