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

int hedge_open(struct hedge **hedge, const struct hedge_config *)
{
    *hedge = calloc(1, sizeof **hedge);
    return *hedge == NULL ? DYN_ENOMEM : DYN_OK;
}

void hedge_close(struct hedge *hedge)
{
    free(hedge);
}

int hedge_begin(struct hedge *hedge, uint64_t, const uint32_t *, size_t,
                uint64_t *read)
{
    *read = hedge->config.first_us++;
    hedge->config.budget = 1;
    return DYN_OK;
}

int hedge_due(struct hedge *hedge, uint64_t, uint64_t *read, uint32_t *replica)
{
    if (hedge->config.budget == 0)
        return DYN_ENOENT;
    hedge->config.budget = 0;
    *read = hedge->config.first_us - 1;
    *replica = UINT32_MAX;
    return DYN_OK;
}

int hedge_next(const struct hedge *, uint64_t *)
{
    return DYN_ENOENT;
}

int hedge_answered(struct hedge *, uint64_t, uint32_t, uint64_t)
{
    return DYN_OK;
}
