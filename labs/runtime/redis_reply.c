#include "runtime/redis_reply.h"

#include <string.h>

void resp_bulk(struct buffer *answer, struct slice bytes)
{
    buffer_print(answer, "$%zu\r\n", bytes.size);
    buffer_add(answer, bytes.data, bytes.size);
    buffer_add_text(answer, "\r\n");
}

void resp_text(struct buffer *answer, const char *text)
{
    resp_bulk(answer, (struct slice){(const uint8_t *)text, strlen(text)});
}

void resp_array(struct buffer *answer, size_t count)
{
    buffer_print(answer, "*%zu\r\n", count);
}

void resp_nil(struct buffer *answer, bool resp3)
{
    buffer_add_text(answer, resp3 ? "_\r\n" : "$-1\r\n");
}

void resp_map(struct buffer *answer, bool resp3, size_t count)
{
    if (resp3)
        buffer_print(answer, "%%%zu\r\n", count);
    else
        resp_array(answer, 2 * count);
}

void resp_page(struct buffer *answer, bool resp3, struct slice text)
{
    if (!resp3) {
        resp_bulk(answer, text);
        return;
    }
    buffer_print(answer, "=%zu\r\ntxt:", text.size + 4);
    buffer_add(answer, text.data, text.size);
    buffer_add_text(answer, "\r\n");
}

void resp_number(struct buffer *answer, long long number)
{
    buffer_print(answer, ":%lld\r\n", number);
}

void resp_ok(struct buffer *answer)
{
    buffer_add_text(answer, "+OK\r\n");
}

void resp_error(struct buffer *answer, const char *text)
{
    buffer_print(answer, "-%s\r\n", text);
}
