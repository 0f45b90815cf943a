// keyboard.h: terminal input and job control for the prompt.
//
// The launcher shares its process group with make and with host processes,
// which SIGINT would kill. Ctrl-C and Ctrl-Z therefore arrive as ordinary input
// for the whole session, even while a command runs. Ctrl-\ still sends SIGQUIT.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <termios.h>

namespace judge
{

constexpr char kCtrlC = '\x03';

// Returns false in a background job, which must not use the terminal.
bool IsForegroundJob();

// Returns whether standard input is a pipe or a file that has unread data.
bool HasPipedInput();

class Keyboard
{
  public:
    // `on_suspend` is called with true before Ctrl-Z suspends the job, and with
    // false when the job continues.
    explicit Keyboard(std::function<void(bool suspended)> on_suspend);

    // Records the terminal's current mode, in order to restore it after `fg`.
    void KeepCurrentMode();

    // Queues the available input without blocking, and handles Ctrl-Z. Returns
    // true if the job has just returned to the foreground.
    bool Poll();
    // Removes and returns the next queued byte.
    std::optional<char> Take();
    // If Ctrl-C is queued, discards the input up to it and returns true.
    bool TakeInterrupt();
    bool IsClosed() const
    {
        return closed_;
    }

  private:
    void Suspend();
    bool RestoreMode();

    const std::function<void(bool)> on_suspend_;
    termios shell_mode_ = {}, own_mode_ = {};
    std::string queue_;
    bool closed_ = false;
};

} // namespace judge
