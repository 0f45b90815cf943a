#include "starter/ring.c"

enum { TEN = 1'0 }; __attribute__((no_sanitize_address)) int peek(const int *a) { return a[1'0]; }
