// timed_read.h: a read with a short timeout that needs only one system call.
//
// Calling poll and then read takes two system calls per reply. The judge and
// the hosts run in lockstep, so system calls dominate the run time. This
// function therefore blocks in read, and relies on a timer, which rarely fires,
// to interrupt it.
#pragma once

#include <cstddef>
#include <sys/types.h>

namespace judge
{

// Works like read(), but fails with EAGAIN if no data arrives within 5 ms. The
// timeout can be shorter, because the timer may have been started by an earlier
// call. The descriptor must be in blocking mode and have no other reader, and
// the program must be single-threaded.
//
// The function takes over SIGALRM. The signal can fire once within 5 ms after
// the last call, in which case calls such as poll() fail with EINTR.
ssize_t TimedRead(int fd, void *buffer, size_t size);

} // namespace judge
