/* features.h: makes every supported version of glibc declare the same names.
 *
 * Each release of glibc implements more of C23's library, and glibc 2.28 has
 * almost none of it. Without these settings, a helper named rsqrt or an
 * assignment to *strchr(...) would compile on only some machines. */
#include_next <features.h>

#undef __GLIBC_USE_ISOC2X
#define __GLIBC_USE_ISOC2X 0
#undef __GLIBC_USE_ISOC23
#define __GLIBC_USE_ISOC23 0
/* Keep the part that all versions have, such as SIZE_WIDTH and roundeven. */
#undef __STDC_WANT_IEC_60559_BFP_EXT__
#define __STDC_WANT_IEC_60559_BFP_EXT__ 1
/* A fast-math pragma must not change what the headers declare. */
#undef __FAST_MATH__
#undef __FINITE_MATH_ONLY__
