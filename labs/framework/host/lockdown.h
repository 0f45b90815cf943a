/* lockdown.h: restricts what a process that runs student code can do. */
#ifndef HOST_LOCKDOWN_H
#define HOST_LOCKDOWN_H

#include <stddef.h>

/* Prepares the system call filter and the memory limit. Call this once, in the
 * fork server. Each host will be able to map `memory_bytes` in addition to the
 * memory that is mapped now. Returns 0, or a negative errno if the filter
 * cannot be built. */
int lockdown_prepare(size_t memory_bytes);

/* Irreversibly restricts this process to computing, managing its memory, using
 * descriptors that are already open, and exiting. It can no longer start
 * processes or threads, open files, or use the network. A forbidden system call
 * terminates the process with status 98, after printing the call's number to
 * stderr.
 *
 * Returns 0, or a negative errno if the kernel lacks seccomp or
 * lockdown_prepare has not succeeded. */
int lockdown(void);

#endif
