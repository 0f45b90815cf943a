/* page_check.h: verifies that every page of data.mdb is either free or in use,
 * and never both. LMDB trusts its free list, and would overwrite a live page
 * that a damaged list names. The entries' checksums cannot detect that. */
#ifndef STORE_PAGE_CHECK_H
#define STORE_PAGE_CHECK_H

/* Checks data.mdb in the open directory `folder`, while no process writes to
 * it. Returns 0, an errno value, or MDB_CORRUPTED if the file is damaged or
 * truncated. Skips a file that is missing or not in the format of LMDB 0.9. */
int page_check(int folder);

#endif
