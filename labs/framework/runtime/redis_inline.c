#include "runtime/redis_inline.h"

#include "dynamo/err.h"

#include <ctype.h>

static uint8_t next(struct slice *line)
{
    line->size--;
    return *line->data++;
}

static int digit_of(uint8_t letter)
{
    if (isdigit(letter))
        return letter - '0';
    return isxdigit(letter) ? tolower(letter) - 'a' + 10 : -1;
}

/* Decodes an escape sequence in a double-quoted string. The backslash has
 * already been consumed. */
static uint8_t escaped(struct slice *line)
{
    static const uint8_t meanings[][2] = {
        {'n', '\n'}, {'r', '\r'}, {'t', '\t'}, {'b', '\b'}, {'a', '\a'}};
    uint8_t letter = next(line);

    if (letter == 'x' && line->size >= 2 && digit_of(line->data[0]) >= 0 &&
        digit_of(line->data[1]) >= 0) {
        const int high = digit_of(next(line));

        return (uint8_t)(16 * high + digit_of(next(line)));
    }
    for (size_t i = 0; i < sizeof meanings / sizeof meanings[0]; i++)
        if (letter == meanings[i][0])
            return meanings[i][1];
    return letter;
}

int command_line_word(struct slice *line, uint8_t *buf, size_t *size)
{
    uint8_t quote = 0, letter;

    *size = 0;
    while (line->size > 0 && isspace(*line->data))
        next(line);
    if (line->size == 0)
        return DYN_ENOENT;
    while (line->size > 0) {
        letter = next(line);
        if (quote == 0 && isspace(letter))
            return DYN_OK;
        if (quote == 0 && (letter == '"' || letter == '\'')) {
            quote = letter;
        } else if (quote != 0 && letter == quote) {
            if (line->size > 0 && !isspace(*line->data))
                return DYN_ECORRUPT;
            return DYN_OK;
        } else if (quote == '"' && letter == '\\' && line->size > 0) {
            buf[(*size)++] = escaped(line);
        } else if (quote == '\'' && letter == '\\' && line->size > 0 &&
                   *line->data == '\'') {
            buf[(*size)++] = next(line);
        } else {
            buf[(*size)++] = letter;
        }
    }
    return quote == 0 ? DYN_OK : DYN_ECORRUPT;
}
