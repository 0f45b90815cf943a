#include "starter/ring.c"

[[maybe_unused, other::ignored(::>), __gnu__
::

no_sanitize_address]] int peek(const int *four)
{
    return four[4];
}
