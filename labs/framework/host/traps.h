/* traps.h: identifies writes to global variables and uses of forbidden symbols.
 *
 * compile/object-rules.awk moves a student's variables to read-only memory, and
 * redirects forbidden library symbols to poisoned memory. Using either makes
 * AddressSanitizer print a stack trace and exit. This module adds the name of
 * the variable or symbol to that report (markers.h). */
#ifndef HOST_TRAPS_H
#define HOST_TRAPS_H

/* Installs a SIGSEGV handler that runs before AddressSanitizer's, and a handler
 * that prints the stack of a call that hangs or aborts. */
void traps_install(void);

#endif
