#include "starter/ring.c"

#define AWAY(how) __attribute__((how))

AWAY(no_sanitize("address", "undefined")) int one(const int *four);
int one(const int *four)
{
    return four[4];
}

__attribute__
((__no_sanitize_address__)) int two(const int *four);
int two(const int *four)
{
    return four[4];
}

AWAY(optimize("wrapv")) int three(int most);
int three(int most)
{
    return most + 1;
}

AWAY(no_address_safety_analysis) int four(const int *four);
int four(const int *four)
{
    return four[4];
}

int __asan_option_detect_stack_use_after_return(void);
int __asan_option_detect_stack_use_after_return(void)
{
    return 0;
}
