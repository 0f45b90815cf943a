#define hedge_open starter_open
#define hedge_close starter_close
#define hedge_begin starter_begin
#define hedge_due starter_due
#define hedge_next starter_next
#define hedge_answered starter_answered
#include "starter/hedge.c"
#undef hedge_open
#undef hedge_close
#undef hedge_begin
#undef hedge_due
#undef hedge_next
#undef hedge_answered

int hedge_open(struct hedge **hedge, const struct hedge_config *config)
{
    (void)config;
    *hedge = calloc(1, sizeof **hedge);
    return *hedge == NULL ? DYN_ENOMEM : DYN_OK;
}

void hedge_close(struct hedge *hedge)
{
    free(hedge);
}

int hedge_begin(struct hedge *hedge, uint64_t now_us, const uint32_t *replicas,
                size_t count, uint64_t *read)
{
    (void)now_us;
    (void)replicas;
    (void)count;
    *read = hedge->config.first_us++;
    hedge->config.budget = 1;
    return DYN_OK;
}

int hedge_due(struct hedge *hedge, uint64_t now_us, uint64_t *read,
              uint32_t *replica)
{
    (void)now_us;
    if (hedge->config.budget == 0)
        return DYN_ENOENT;
    hedge->config.budget = 0;
    *read = hedge->config.first_us - 1;
    *replica = UINT32_MAX;
    return DYN_OK;
}

int hedge_next(const struct hedge *hedge, uint64_t *at_us)
{
    (void)hedge;
    (void)at_us;
    return DYN_ENOENT;
}

int hedge_answered(struct hedge *hedge, uint64_t read, uint32_t replica,
                   uint64_t now_us)
{
    (void)hedge;
    (void)read;
    (void)replica;
    (void)now_us;
    return DYN_OK;
}
