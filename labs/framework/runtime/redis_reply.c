#include "runtime/redis_reply.h"

#include <string.h>

void resp_bulk(struct buffer *response, struct slice bytes)
{
    buffer_print(response, "$%zu\r\n", bytes.size);
    buffer_add(response, bytes.data, bytes.size);
    buffer_add_text(response, "\r\n");
}

void resp_text(struct buffer *response, const char *text)
{
    resp_bulk(response, (struct slice){(const uint8_t *)text, strlen(text)});
}

void resp_array(struct buffer *response, size_t count)
{
    buffer_print(response, "*%zu\r\n", count);
}

void resp_nil(struct buffer *response, bool resp3)
{
    buffer_add_text(response, resp3 ? "_\r\n" : "$-1\r\n");
}

void resp_map(struct buffer *response, bool resp3, size_t count)
{
    if (resp3)
        buffer_print(response, "%%%zu\r\n", count);
    else
        resp_array(response, 2 * count);
}

void resp_verbatim(struct buffer *response, bool resp3, struct slice text)
{
    if (!resp3) {
        resp_bulk(response, text);
        return;
    }
    buffer_print(response, "=%zu\r\ntxt:", text.size + 4);
    buffer_add(response, text.data, text.size);
    buffer_add_text(response, "\r\n");
}

void resp_number(struct buffer *response, long long number)
{
    buffer_print(response, ":%lld\r\n", number);
}

void resp_ok(struct buffer *response)
{
    buffer_add_text(response, "+OK\r\n");
}

void resp_error(struct buffer *response, const char *text)
{
    buffer_print(response, "-%s\r\n", text);
}
