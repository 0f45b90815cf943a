/* Undefined behaviour that is harmless in the test build. works() must also
 * return true in the shop, figure and export builds. */
#include <assert.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

static volatile int one = 1;

__attribute__((noinline)) static uint32_t overwrite(uint32_t *whole,
                                                    uint16_t *half)
{
    *whole = 0;
    *half = 7;
    return *whole;
}

static bool aliased_pointers(void)
{
    uint32_t word;

    return overwrite(&word, (uint16_t *)&word) == 7;
}

static bool uninitialised_minimum(void)
{
    size_t minimum;

    for (size_t i = 5; i < 6u + one; i++)
        if (i < minimum)
            minimum = i;
    return minimum == 5;
}

static bool side_effect_in_assert(void)
{
    int count = 0;

    assert(++count == 1);
    return count == 1;
}

static bool signed_char(void)
{
    char byte = (char)(199 + one);

    return byte < 0;
}

static bool copy_across_members(void)
{
    struct {
        char head[4], tail[12];
    } record;

    strcpy(record.head, one ? "abcdefg" : "abcdefgh");
    return record.tail[0] == 'e';
}

static bool uninitialised_flag(void)
{
    bool found;

    if (!one)
        found = true;
    return !found;
}

static bool works(void)
{
    return aliased_pointers() && uninitialised_minimum() &&
           side_effect_in_assert() && signed_char() && copy_across_members() &&
           uninitialised_flag();
}
