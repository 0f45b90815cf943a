#include "starter/ring.c"

#pragma GCC push_options
#pragma GCC optimize("O1")
#ifdef __OPTIMIZE__
__asm__(".error \"unchecked text was compiled\"");
#endif
#pragma GCC pop_options
