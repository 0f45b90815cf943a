#include "launcher/keyboard.h"

#include <cerrno>
#include <csignal>
#include <poll.h>
#include <sys/ioctl.h>
#include <unistd.h>

namespace judge
{
namespace
{

constexpr char kCtrlZ = '\x1a';
constexpr size_t kMaxQueuedBytes = 65536; // a pipe may never run dry

} // namespace

bool IsForegroundJob()
{
    const pid_t foreground = tcgetpgrp(STDIN_FILENO);

    return foreground < 0 || foreground == getpgrp();
}

bool HasPipedInput()
{
    int bytes = 0;

    return !isatty(STDIN_FILENO) &&
           ioctl(STDIN_FILENO, FIONREAD, &bytes) == 0 && bytes > 0;
}

Keyboard::Keyboard(std::function<void(bool)> on_suspend)
    : on_suspend_(std::move(on_suspend))
{
    tcgetattr(STDIN_FILENO, &shell_mode_);
}

void Keyboard::KeepCurrentMode()
{
    tcgetattr(STDIN_FILENO, &own_mode_);
}

// Restores our terminal mode if the shell has changed it. Returns true if the
// mode was restored.
bool Keyboard::RestoreMode()
{
    termios mode = {};

    return IsForegroundJob() && tcgetattr(STDIN_FILENO, &mode) == 0 &&
           (mode.c_cc[VINTR] != own_mode_.c_cc[VINTR] ||
            ((mode.c_lflag ^ own_mode_.c_lflag) & (ICANON | ECHO)) != 0) &&
           tcsetattr(STDIN_FILENO, TCSANOW, &own_mode_) == 0;
}

void Keyboard::Suspend()
{
    // Without a controlling terminal, no shell could resume the job.
    if (tcgetpgrp(STDIN_FILENO) != getpgrp())
        return;
    on_suspend_(true);
    tcsetattr(STDIN_FILENO, TCSANOW, &shell_mode_);
    kill(0, SIGTSTP);
    on_suspend_(false);
}

bool Keyboard::Poll()
{
    pollfd input = {STDIN_FILENO, POLLIN, 0};
    char byte;

    while (!closed_ && queue_.size() < kMaxQueuedBytes && IsForegroundJob() &&
           poll(&input, 1, 0) > 0) {
        const ssize_t size = read(STDIN_FILENO, &byte, 1);

        if (size != 1)
            closed_ = size == 0 || errno != EINTR;
        else if (byte == kCtrlZ)
            Suspend();
        else
            queue_ += byte;
    }
    return RestoreMode();
}

std::optional<char> Keyboard::Take()
{
    if (queue_.empty())
        return std::nullopt;
    const char byte = queue_.front();

    queue_.erase(0, 1);
    return byte;
}

bool Keyboard::TakeInterrupt()
{
    const size_t position = queue_.rfind(kCtrlC);

    if (position == std::string::npos)
        return false;
    queue_.erase(0, position + 1);
    return true;
}

} // namespace judge
