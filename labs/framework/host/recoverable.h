/* recoverable.h: lets a host continue after undefined behaviour that cannot
 * corrupt memory.
 *
 * Student code is not optimised, so these errors have predictable results: NULL
 * passed to a function such as memcpy, signed overflow, an invalid shift, a
 * misaligned access, an invalid bool, and a variable-length array of length 0.
 * Any invalid memory access that follows is still fatal. */
#ifndef HOST_RECOVERABLE_H
#define HOST_RECOVERABLE_H

/* Sets whether these errors are ignored. Initially, they terminate the host
 * with a report. */
void recoverable_ignore(bool on);

#endif
