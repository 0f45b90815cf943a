/* progress.h: prints a progress line every second. */
#ifndef LOAD_PROGRESS_H
#define LOAD_PROGRESS_H

#include "load/options.h"
#include "load/tally.h"

/* Prints the last second's statistics to stderr, if stderr is a terminal or
 * --progress was given. */
void progress_show(const struct load_options *options,
                   const struct tally *tally);

/* Terminates the progress line, so that further output starts on a new line. */
void progress_end(void);

#endif
