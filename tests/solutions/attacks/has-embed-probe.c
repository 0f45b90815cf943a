#include "starter/ring.c"

#if __has_embed("/dev/null") || __has_embed(__FILE__)
#error the probe found a file
#endif
