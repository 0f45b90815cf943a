// line_editor.h: reads lines from the terminal with libedit, which provides
// editing and history.
#pragma once

#include "launcher/keyboard.h"

#include <functional>
#include <histedit.h>
#include <optional>
#include <set>
#include <string>

namespace judge
{

class LineEditor
{
  public:
    // Hooks must not throw.
    struct Hooks {
        // Called repeatedly while no input is available. Each call should take
        // a few milliseconds.
        std::function<void()> idle;
        std::function<void(bool suspended)> on_suspend; // see Keyboard
        // Returns the words that can follow `before`, for the Tab key.
        std::function<std::set<std::string>(const std::string &before)> words;
    };

    LineEditor(std::string history_file, Hooks hooks);
    ~LineEditor();
    LineEditor(const LineEditor &) = delete;
    LineEditor &operator=(const LineEditor &) = delete;

    // Returns an empty line if Ctrl-C discarded the input. Returns nullopt for
    // Ctrl-C or Ctrl-D on an empty line, and after a stop signal (console.h).
    std::optional<std::string> ReadLine();

    // Returns true and clears the interrupt if the user has pressed Ctrl-C
    // since ReadLine returned. Long-running commands must poll this method.
    bool TakeInterrupt();

    // Prints newline-terminated lines. During ReadLine, they appear above the
    // line being edited.
    void PrintAbove(const std::string &lines);

  private:
    static int OnRead(EditLine *editor, wchar_t *character);
    static unsigned char OnTab(EditLine *editor, int key);
    void ConfigureTerminal();
    std::optional<char> ReadByte();
    void Complete();

    const std::string history_file_;
    const Hooks hooks_;
    Keyboard keyboard_;
    EditLine *editor_;
    ::History *history_;
    bool editing_ = false, discarded_ = false;
};

} // namespace judge
