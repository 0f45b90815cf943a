/* md5_count.h: counts the calls that student code makes to md5.
 *
 * In a student's object file, md5 is renamed to the counting wrapper host_md5
 * (see heap.syms). A test can thus check whether the amount of work grows with
 * the number of keys, without measuring time. */
#ifndef HOST_MD5_COUNT_H
#define HOST_MD5_COUNT_H

#include <stdint.h>

/* Returns the number of calls since the host started. */
uint64_t md5_count(void);

#endif
