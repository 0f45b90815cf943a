// line_editor.h: reads lines from the terminal with libedit, which provides
// editing and history.
#pragma once

#include <functional>
#include <histedit.h>
#include <optional>
#include <string>

namespace judge
{

class LineEditor
{
  public:
    // The history is kept in `history_file`. While no input is available,
    // `idle` is called repeatedly. Each call should take a few milliseconds,
    // and must not throw.
    LineEditor(std::string history_file, std::function<void()> idle);
    ~LineEditor();
    LineEditor(const LineEditor &) = delete;
    LineEditor &operator=(const LineEditor &) = delete;

    // Returns nullopt at the end of the input, or when a stop signal has been
    // received (console.h).
    std::optional<std::string> ReadLine();

    // Prints newline-terminated lines. During ReadLine, they appear above the
    // line being edited.
    void PrintAbove(const std::string &lines);

  private:
    static int ReadCharacter(EditLine *editor, wchar_t *character);

    const std::string history_file_;
    const std::function<void()> idle_;
    EditLine *editor_;
    ::History *history_;
    bool editing_ = false;
};

} // namespace judge
