/* utf8.h: truncates UTF-8 text for error messages. */
#ifndef RUNTIME_UTF8_H
#define RUNTIME_UTF8_H

enum { QUOTED_MAX = 80 }; /* bytes of a user's word that an error quotes */

/* Returns the length of the longest prefix of `text` that has at most `max`
 * bytes and does not split a character. Use it as the precision of "%.*s". */
static inline int utf8_prefix(const char *text, int max)
{
    int length = 0;

    while (length < max && text[length] != '\0')
        length++;
    while (length > 0 && (text[length] & 0xc0) == 0x80)
        length--;
    return length;
}

#endif
