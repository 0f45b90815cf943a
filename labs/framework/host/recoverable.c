/* recoverable.c: see recoverable.h.
 *
 * build-host.sh compiles the checks so that their handlers may return, and has
 * the linker redirect UndefinedBehaviorSanitizer's handlers to this file. */
#include "recoverable.h"

#include "markers.h"

#include <sanitizer/common_interface_defs.h>
#include <stdint.h>
#include <stdio.h>

static bool ignored;

void recoverable_ignore(bool on)
{
    ignored = on;
}

static bool must_report(bool is_recoverable)
{
    if (is_recoverable && !ignored) {
        (void)fputs(HOST_MARKER_RECOVERABLE "\n", stderr);
        /* The sanitizer may die while it inspects a bad address, before it has
         * printed its own stack trace. */
        __sanitizer_print_stack_trace();
    }
    return !(is_recoverable && ignored);
}

/* A handler receives a description of the check, and up to two operands. The
 * real handler is weak because it is undefined without the linker's --wrap. */
#define WRAP(check, is_recoverable)                                            \
    __attribute__((weak)) void __real___ubsan_handle_##check(                  \
        void *, uintptr_t, uintptr_t);                                         \
    void __wrap___ubsan_handle_##check(void *data, uintptr_t first,            \
                                       uintptr_t second)                       \
    {                                                                          \
        if (must_report(is_recoverable))                                       \
            __real___ubsan_handle_##check(data, first, second);                \
    }

WRAP(nonnull_arg, true)
WRAP(add_overflow, true)
WRAP(sub_overflow, true)
WRAP(mul_overflow, true)
WRAP(negate_overflow, true)
WRAP(shift_out_of_bounds, true)
WRAP(load_invalid_value, true)
WRAP(vla_bound_not_positive, first == 0)
/* This handler receives NULL pointers as well as misaligned ones. */
WRAP(type_mismatch_v1, first != 0)
