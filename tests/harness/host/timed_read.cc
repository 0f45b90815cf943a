#include "harness/host/timed_read.h"

#include "harness/base/violation.h"

#include <cerrno>
#include <csignal>
#include <cstring>
#include <ctime>
#include <fcntl.h>
#include <pthread.h>
#include <unistd.h>

namespace judge
{
namespace
{

constexpr long kReadTimeoutNs = 5'000'000;

volatile sig_atomic_t reading_fd = -1; // the descriptor being read, or -1
// the handler has set O_NONBLOCK on the descriptor
volatile sig_atomic_t made_nonblocking = 0;
volatile sig_atomic_t is_armed = 0; // the timer is pending

// Handles SIGALRM by making the descriptor non-blocking. Because of SA_RESTART,
// the kernel restarts the interrupted read, which then fails with EAGAIN. The
// same approach works if the signal arrives just before or just after the read.
void OnReadTimeout(int)
{
    const int saved = errno;

    is_armed = 0;
    if (reading_fd >= 0) {
        fcntl(reading_fd, F_SETFL, O_NONBLOCK);
        made_nonblocking = 1;
    }
    errno = saved;
}

bool timer_created = false; // true once this process has created the timer
timer_t timer;

// Resets the state after fork, because a child does not inherit timers.
void ResetTimerInChild()
{
    timer_created = false;
    is_armed = 0;
}

void CreateReadTimer()
{
    static const int atfork_result =
        pthread_atfork(nullptr, nullptr, ResetTimerInChild);
    struct sigaction action = {};
    struct sigevent event = {};

    action.sa_handler = OnReadTimeout;
    action.sa_flags = SA_RESTART;
    event.sigev_notify = SIGEV_SIGNAL;
    event.sigev_signo = SIGALRM;
    if (atfork_result != 0 || sigaction(SIGALRM, &action, nullptr) != 0 ||
        timer_create(CLOCK_MONOTONIC, &event, &timer) != 0)
        throw InfraError(std::string("cannot create a timer: ") +
                         std::strerror(errno));
    timer_created = true;
}

void ArmReadTimer()
{
    const struct itimerspec once = {{0, 0}, {0, kReadTimeoutNs}};

    if (!timer_created)
        CreateReadTimer();
    is_armed = 1;
    timer_settime(timer, 0, &once, nullptr);
}

} // namespace

ssize_t TimedRead(int fd, void *buffer, size_t size)
{
    if (is_armed == 0)
        ArmReadTimer();
    reading_fd = fd;
    const ssize_t got = read(fd, buffer, size);
    const int error = errno;
    reading_fd = -1;
    if (made_nonblocking != 0) {
        made_nonblocking = 0;
        fcntl(fd, F_SETFL, 0);
    }
    errno = error;
    return got;
}

} // namespace judge
