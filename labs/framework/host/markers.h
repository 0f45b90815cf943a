/* markers.h: prefixes of the lines that a host writes to standard error when it
 * might exit before sending a reply. The judge looks for these prefixes to
 * diagnose a crash. */
#ifndef HOST_MARKERS_H
#define HOST_MARKERS_H

#define HOST_MARKER "host: "
/* Followed by the number of the system call. */
#define HOST_MARKER_FORBIDDEN HOST_MARKER "forbidden system call "
/* Followed by the name of the function or variable. */
#define HOST_MARKER_SYMBOL HOST_MARKER "forbidden symbol "
/* Followed by AddressSanitizer's description of the address. */
#define HOST_MARKER_READ_ONLY HOST_MARKER "fault in read-only data"
/* Followed by a stack trace. The judge requests it with HOST_STACK_SIGNAL. */
#define HOST_MARKER_STACK HOST_MARKER "stopped by the judge"
#define HOST_STACK_SIGNAL SIGURG
/* Followed by a stack trace and an error report (see recoverable.h). */
#define HOST_MARKER_RECOVERABLE HOST_MARKER "recoverable undefined behaviour"
#define HOST_MARKER_NO_MEMORY HOST_MARKER "malloc gave NULL"

#endif
