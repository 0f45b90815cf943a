/* load.c: a load generator that schedules requests and measures their latency.
 *
 * The interface is specified in dynamo/load.h. */
#include "dynamo/load.h"

#include "dynamo/err.h"

#include <assert.h>
#include <stdlib.h>

/* A connection and the request that it currently carries. */
struct connection {
    bool busy;
    uint64_t due_us;  /* time at which the request was due */
    uint64_t sent_us; /* time at which the request was sent */
};

struct load {
    struct load_config config;
    struct connection *connections;
    uint64_t next; /* number of the first request that has not been sent */
    struct histogram *latency, *service;
};

static bool in_range(uint64_t number, uint64_t most)
{
    return number >= 1 && number <= most;
}

int load_open(struct load **load, const struct load_config *config)
{
    struct load *created;
    int rv;

    if (load == NULL || config == NULL || config->begin_us > INT64_MAX ||
        !in_range(config->interval_us, LOAD_US_MAX) ||
        !in_range(config->requests, LOAD_REQUESTS_MAX) ||
        !in_range(config->connections, LOAD_CONNECTIONS_MAX))
        return DYN_EINVAL;
    created = calloc(1, sizeof *created);
    if (created == NULL)
        return DYN_ENOMEM;
    created->config = *config;
    rv = histogram_open(&created->latency);
    if (rv == DYN_OK)
        rv = histogram_open(&created->service);
    created->connections =
        calloc(config->connections, sizeof *created->connections);
    if (rv == DYN_OK && created->connections == NULL)
        rv = DYN_ENOMEM;
    if (rv != DYN_OK) {
        load_close(created);
        return rv;
    }
    *load = created;
    return DYN_OK;
}

void load_close(struct load *load)
{
    if (load == NULL)
        return;
    histogram_close(load->service);
    histogram_close(load->latency);
    free(load->connections);
    free(load);
}

/* ---- Sending requests ---- */

static uint64_t due_time_us(const struct load *load, uint64_t request)
{
    assert(request < load->config.requests);
    return load->config.begin_us + request * load->config.interval_us;
}

/* Returns the lowest-numbered free connection, or NULL if all are busy. */
static struct connection *free_connection(const struct load *load)
{
    for (uint32_t i = 0; i < load->config.connections; i++)
        if (!load->connections[i].busy)
            return &load->connections[i];
    return NULL;
}

int load_due(struct load *load, uint64_t now_us, uint64_t *request,
             uint32_t *connection)
{
    struct connection *chosen;

    if (load == NULL || request == NULL || connection == NULL)
        return DYN_EINVAL;
    chosen = free_connection(load);
    if (chosen == NULL || load->next == load->config.requests ||
        due_time_us(load, load->next) > now_us)
        return DYN_ENOENT;
    *chosen = (struct connection){true, due_time_us(load, load->next), now_us};
    *request = load->next++;
    *connection = (uint32_t)(chosen - load->connections);
    return DYN_OK;
}

int load_next(const struct load *load, uint64_t *at_us)
{
    if (load == NULL || at_us == NULL)
        return DYN_EINVAL;
    if (load->next == load->config.requests || free_connection(load) == NULL)
        return DYN_ENOENT;
    *at_us = due_time_us(load, load->next);
    return DYN_OK;
}

uint64_t load_late(const struct load *load, uint64_t now_us)
{
    uint64_t due; /* number of requests that are due by now */

    if (load == NULL || now_us < load->config.begin_us)
        return 0;
    due = (now_us - load->config.begin_us) / load->config.interval_us + 1;
    if (due > load->config.requests)
        due = load->config.requests;
    return due - load->next;
}

/* ---- Measurements ---- */

int load_answered(struct load *load, uint32_t connection, uint64_t now_us)
{
    struct connection *answered;

    if (load == NULL || connection >= load->config.connections)
        return DYN_EINVAL;
    answered = &load->connections[connection];
    if (!answered->busy)
        return DYN_ENOENT;
    answered->busy = false;
    /* Recording cannot fail, because a histogram's request count never
     * approaches 2^64. */
    (void)histogram_record(load->latency, now_us - answered->due_us, 1);
    (void)histogram_record(load->service, now_us - answered->sent_us, 1);
    return DYN_OK;
}

const struct histogram *load_latency(const struct load *load)
{
    return load == NULL ? NULL : load->latency;
}

const struct histogram *load_service(const struct load *load)
{
    return load == NULL ? NULL : load->service;
}
