/* c23.c: standard C23, which test_portable_code.py appends to the reference
 * ring.c. Every call of ring_open runs check_c23. */
#include <assert.h>
#include <math.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdckdint.h>
#include <stdio.h>
#include <tgmath.h>
#include <threads.h>

#if !__has_c_attribute(nodiscard)
#error __has_c_attribute must work
#elifndef SIZE_WIDTH
#error <stdint.h> must define the widths
#endif

constexpr int million = 1'000'000;
static_assert(million == 0b1111'0100'0010'0100'0000);
enum small : unsigned char { ONE = 1 };
static thread_local int depth;

union slot {
    int count;
    void *child[4];
};

extern inline int one()
{
    return 1;
}

[[nodiscard("a reason"), other::unknown(1)]] static int first(...)
{
    va_list arguments;

    va_start(arguments);
    auto value = va_arg(arguments, int);
    va_end(arguments);
    return value;
}

static int unnamed(int, [[maybe_unused]] int spare) [[reproducible]]
{
    switch (spare) {
    case 0:
        int zero = {};
        spare = zero;
        [[fallthrough]];
    default:
    }
    return spare;
}

/* Only some versions of glibc declare these names. */
static size_t strlcpy(char *, const char *, size_t capacity)
{
    return capacity + 1;
}

static int rsqrt(int free_sized)
{
    return free_sized;
}

static unsigned arc4random()
{
    return 4;
}

static void check_c23(void)
{
    char text[8] = "abc", zeros[million / 250'000 + depth] = {};
    const char *constant = text;
    const union slot slot = {0};
    const int *table = (static const int[]){1, 2};
    unsigned _BitInt(256) wide = 1uwb;
    const auto large = UINT64_MAX;
    typeof_unqual(large) sum;

    *strchr(constant, 'c') = u8'd';
    ring_leave(nullptr, 0); /* ignoring an error code is only a warning */
    assert(text[2] == 'd' && zeros[3] == 0);
    assert((struct position){1, 2}.lo == 2 && slot.child[3] == nullptr);
    assert(ckd_add(&sum, large, ONE) && sum == 0 && table[1] == 2);
    assert((wide << 200) * million / (wide << 199) == 2 * million);
    assert(one() == first(1) && unnamed(0, 2) == 2 && rsqrt(3) == 3);
    assert(strlcpy(text, "", 1) == 2 && arc4random() == 4);
    assert(strlcat(text, "e", 8) == 4 && memmem(text, 4, "de", 2) == text + 2);
    assert(roundeven(2.5 + depth) == 2 && exp10(depth) == 1);
}
