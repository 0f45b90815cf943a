/* assert.h: C23's assert, whose argument may contain commas, as a compound
 * literal does. Older versions of glibc reject those. */
#include_next <assert.h>

#undef assert
#ifdef NDEBUG
#define assert(...) ((void)0)
#else
/* Never called. It rejects assert(x, "message"), which would always succeed. */
bool __assert_one_condition(bool);
#define assert(...)                                                            \
    ((void)sizeof __assert_one_condition(__VA_ARGS__),                         \
     (__VA_ARGS__)                                                             \
         ? (void)0                                                             \
         : __assert_fail(#__VA_ARGS__, __FILE__, __LINE__, __func__))
#endif
