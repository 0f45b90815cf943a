/* redis_inline.h: parses inline commands, as typed into nc or telnet. */
#ifndef RUNTIME_REDIS_INLINE_H
#define RUNTIME_REDIS_INLINE_H

#include "dynamo/slice.h"

#include <stddef.h>
#include <stdint.h>

/* Consumes the next word of `line`, using Redis's quoting rules. Words are
 * separated by white space. Double quotes support \n, \r, \t, \b, \a and \xHH,
 * and a backslash escapes any other character. Single quotes support only \'.
 *
 * Writes the word to `buf`, which must be as large as the line, and its length
 * to *size. Returns DYN_OK, DYN_ENOENT if no words remain, or DYN_ECORRUPT if a
 * quote is unterminated or closes in the middle of a word. */
int command_line_word(struct slice *line, uint8_t *buf, size_t *size);

#endif
