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

constexpr long kBriefNs = 5'000'000;

volatile sig_atomic_t waiting = -1; // the descriptor being read, or -1
// the handler has set O_NONBLOCK on the descriptor
volatile sig_atomic_t hurried = 0;
volatile sig_atomic_t is_armed = 0; // the timer is pending

// Handles SIGALRM by making the descriptor non-blocking. Because of SA_RESTART,
// the kernel restarts the interrupted read, which then fails with EAGAIN. The
// same approach works if the signal arrives just before or just after the read.
void Hurry(int)
{
    const int saved = errno;

    is_armed = 0;
    if (waiting >= 0) {
        fcntl(waiting, F_SETFL, O_NONBLOCK);
        hurried = 1;
    }
    errno = saved;
}

bool is_made = false; // true once this process has created the timer
timer_t timer;

// Resets the state after fork, because a child does not inherit timers.
void Forget()
{
    is_made = false;
    is_armed = 0;
}

void Make()
{
    static const int told = pthread_atfork(nullptr, nullptr, Forget);
    struct sigaction action = {};
    struct sigevent event = {};

    action.sa_handler = Hurry;
    action.sa_flags = SA_RESTART;
    event.sigev_notify = SIGEV_SIGNAL;
    event.sigev_signo = SIGALRM;
    if (told != 0 || sigaction(SIGALRM, &action, nullptr) != 0 ||
        timer_create(CLOCK_MONOTONIC, &event, &timer) != 0)
        throw InfraError(std::string("no timer can be had: ") +
                         std::strerror(errno));
    is_made = true;
}

void Arm()
{
    const struct itimerspec once = {{0, 0}, {0, kBriefNs}};

    if (!is_made)
        Make();
    is_armed = 1;
    timer_settime(timer, 0, &once, nullptr);
}

} // namespace

ssize_t ReadBriefly(int fd, void *buffer, size_t size)
{
    if (is_armed == 0)
        Arm();
    waiting = fd;
    const ssize_t got = read(fd, buffer, size);
    const int error = errno;
    waiting = -1;
    if (hurried != 0) {
        hurried = 0;
        fcntl(fd, F_SETFL, 0);
    }
    errno = error;
    return got;
}

} // namespace judge
