#include "harness/launcher/line_editor.h"

#include "harness/launcher/console.h"

#include <clocale>
#include <cstdio>
#include <cwchar>
#include <poll.h>
#include <unistd.h>

namespace judge
{
namespace
{

constexpr int kHistoryLines = 500;

char *PromptText(EditLine *)
{
    static char text[] = "> ";

    return text;
}

} // namespace

LineEditor::LineEditor(std::string history_file, std::function<void()> idle)
    : history_file_(std::move(history_file)), idle_(std::move(idle))
{
    HistEvent event;

    // A statically linked program cannot load locales, but C.UTF-8 is built in.
    std::setlocale(LC_CTYPE, "C.UTF-8");
    editor_ = el_init("dynamo-cluster", stdin, stdout, stderr);
    history_ = history_init();
    if (editor_ == nullptr || history_ == nullptr)
        throw InfraError("out of memory while creating the prompt");
    history(history_, &event, H_SETSIZE, kHistoryLines);
    history(history_, &event, H_SETUNIQUE, 1);
    history(history_, &event, H_LOAD, history_file_.c_str());
    el_set(editor_, EL_EDITOR, "emacs");
    el_set(editor_, EL_HIST, history, history_);
    el_set(editor_, EL_BIND, "^R", "em-inc-search-prev", nullptr);
    el_set(editor_, EL_BIND, "^W", "ed-delete-prev-word", nullptr);
    el_set(editor_, EL_BIND, "\033[3~", "ed-delete-next-char", nullptr);
    el_set(editor_, EL_PROMPT, PromptText);
    el_set(editor_, EL_CLIENTDATA, this);
    el_set(editor_, EL_GETCFN, ReadCharacter);
}

LineEditor::~LineEditor()
{
    HistEvent event;

    history(history_, &event, H_SAVE, history_file_.c_str());
    el_end(editor_);
    history_end(history_);
}

// Replaces libedit's blocking read, so that the launcher can keep servicing the
// cluster while the user types.
int LineEditor::ReadCharacter(EditLine *editor, wchar_t *character)
{
    LineEditor *self = nullptr;
    std::mbstate_t state = {};

    el_get(editor, EL_CLIENTDATA, &self);
    while (StopSignal() == 0) {
        pollfd input = {STDIN_FILENO, POLLIN, 0};
        char byte;

        if (poll(&input, 1, 0) <= 0) {
            self->idle_();
            continue;
        }
        if (read(STDIN_FILENO, &byte, 1) != 1)
            break;
        const size_t used = std::mbrtowc(character, &byte, 1, &state);
        if (used <= 1)
            return 1;
        if (used == static_cast<size_t>(-1)) // skip invalid UTF-8
            state = {};
    }
    return 0;
}

std::optional<std::string> LineEditor::ReadLine()
{
    HistEvent event;
    int length = 0;

    editing_ = true;
    const char *const text = el_gets(editor_, &length);
    editing_ = false;
    if (text == nullptr || StopSignal() != 0)
        return std::nullopt;
    std::string line = text;
    line.erase(line.find_last_not_of(" \t\r\n") + 1);
    if (!line.empty())
        history(history_, &event, H_ENTER, line.c_str());
    return line;
}

void LineEditor::PrintAbove(const std::string &lines)
{
    Print(editing_ ? "\n" + lines : lines);
    if (editing_)
        el_set(editor_, EL_REFRESH);
}

} // namespace judge
