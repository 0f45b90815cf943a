#include "launcher/line_editor.h"

#include "judge/support/printable.h"
#include "launcher/console.h"

#include <clocale>
#include <cstdio>
#include <cstdlib>
#include <cwchar>
#include <strings.h>
#include <unistd.h>
#include <vector>

namespace judge
{
namespace
{

constexpr int kHistoryLines = 500;

constexpr std::pair<const char *, const char *> kKeyBindings[] = {
    {"^I", "complete"},
    {"^R", "em-inc-search-prev"},
    {"^W", "ed-delete-prev-word"},
    {"\033[1~", "ed-move-to-beg"},      // Home
    {"\033[3~", "ed-delete-next-char"}, // Delete
    {"\033[4~", "ed-move-to-end"},      // End
    {"\033[1;5C", "em-next-word"},      // Ctrl-Right
    {"\033[1;5D", "ed-prev-word"},      // Ctrl-Left
};

char *PromptText(EditLine *)
{
    static char text[] = "> ";

    return text;
}

// Input is UTF-8 even if LANG is not set, as in many containers.
void UseUtf8Locale()
{
    for (const char *name : {"C.UTF-8", "en_US.UTF-8", ""})
        if (std::setlocale(LC_CTYPE, name) != nullptr && MB_CUR_MAX > 1)
            return;
    Print("The prompt accepts only ASCII, because the locale C.UTF-8 is not "
          "installed.\n");
}

LineEditor &OwnerOf(EditLine *editor)
{
    LineEditor *owner = nullptr;

    el_get(editor, EL_CLIENTDATA, &owner);
    return *owner;
}

} // namespace

LineEditor::LineEditor(std::string history_file, Hooks hooks)
    : history_file_(std::move(history_file)), hooks_(std::move(hooks)),
      keyboard_(hooks_.on_suspend)
{
    HistEvent event;

    UseUtf8Locale();
    editor_ = el_init("dynamo-cluster", stdin, stdout, stderr);
    history_ = history_init();
    if (editor_ == nullptr || history_ == nullptr)
        throw InfraError("out of memory while creating the prompt");
    history(history_, &event, H_SETSIZE, kHistoryLines);
    history(history_, &event, H_SETUNIQUE, 1);
    history(history_, &event, H_LOAD, history_file_.c_str());
    el_set(editor_, EL_EDITOR, "emacs");
    el_set(editor_, EL_HIST, history, history_);
    el_wset(editor_, EL_ADDFN, L"complete", L"Complete a word", OnTab);
    for (const auto &[key, action] : kKeyBindings)
        el_set(editor_, EL_BIND, key, action, nullptr);
    el_set(editor_, EL_PROMPT, PromptText);
    el_set(editor_, EL_CLIENTDATA, this);
    el_set(editor_, EL_GETCFN, OnRead);
    ConfigureTerminal();
}

LineEditor::~LineEditor()
{
    HistEvent event;

    history(history_, &event, H_SAVE, history_file_.c_str());
    // el_end resets the terminal, which would stop a background job.
    if (IsForegroundJob())
        el_end(editor_);
    history_end(history_);
}

// Disables the signals for Ctrl-C and Ctrl-Z, both during line editing (-d) and
// while a command runs (-x). If the output is redirected, libedit relies on the
// terminal's own line editing, so the mode is left unchanged.
void LineEditor::ConfigureTerminal()
{
    int edits = 0;

    el_get(editor_, EL_EDITMODE, &edits);
    if (edits != 0 && isatty(STDOUT_FILENO))
        for (const char *mode : {"-d", "-x"})
            el_set(editor_, EL_SETTY, mode, "-icanon", "-echo",
                   "intr=", "susp=", nullptr);
    keyboard_.KeepCurrentMode();
}

// Waits for input while servicing the cluster. Returns nullopt to end the line.
std::optional<char> LineEditor::ReadByte()
{
    while (StopSignal() == 0 && !discarded_) {
        if (keyboard_.Poll())
            el_set(editor_, EL_REFRESH);
        const std::optional<char> byte =
            IsForegroundJob() ? keyboard_.Take() : std::nullopt;

        if (byte == kCtrlC) {
            const LineInfoW *const line = el_wline(editor_);

            discarded_ = line->lastchar != line->buffer;
            break;
        }
        if (byte || keyboard_.IsClosed())
            return byte;
        hooks_.idle();
    }
    // libedit is about to set the terminal's mode. In the background, that
    // would stop the job instead of letting it exit.
    if (!IsForegroundJob())
        close(STDIN_FILENO);
    return std::nullopt;
}

// Replaces libedit's blocking read. Skips invalid UTF-8.
int LineEditor::OnRead(EditLine *editor, wchar_t *character)
{
    std::mbstate_t state = {};

    while (const std::optional<char> byte = OwnerOf(editor).ReadByte()) {
        const bool is_continuation = (*byte & 0xc0) == 0x80;

        if (!is_continuation)
            state = {};
        if (std::mbrtowc(character, &*byte, 1, &state) <= 1)
            return 1;
    }
    return 0;
}

unsigned char LineEditor::OnTab(EditLine *editor, int)
{
    OwnerOf(editor).Complete();
    return CC_REFRESH;
}

// Completes the word before the cursor to the longest common prefix of the
// candidates. If that adds nothing, lists the candidates.
void LineEditor::Complete()
{
    const LineInfo *const line = el_line(editor_);
    const std::string text(line->buffer, line->cursor);
    const size_t start = text.rfind(' ') + 1; // 0 if there is no space
    const std::string typed = text.substr(start);
    std::vector<std::string> matches;
    std::string list;

    for (const std::string &word : hooks_.words(text.substr(0, start)))
        if (strncasecmp(word.c_str(), typed.c_str(), typed.size()) == 0)
            matches.push_back(word + " ");
    // If nothing matches, insert a space, because pasted text may use tabs to
    // separate words.
    std::string common = matches.empty() ? typed + " " : matches.front();

    for (const std::string &match : matches) {
        while (!match.starts_with(common))
            common = Utf8Prefix(common, common.size() - 1);
        list += match + " ";
    }
    if (common.size() > typed.size())
        el_insertstr(editor_, common.substr(typed.size()).c_str());
    else
        PrintAbove(list + "\n");
}

std::optional<std::string> LineEditor::ReadLine()
{
    HistEvent event;
    int length = 0;

    while (!IsForegroundJob() && StopSignal() == 0)
        hooks_.idle();
    if (StopSignal() != 0)
        return std::nullopt;
    keyboard_.Poll();
    el_resize(editor_);
    discarded_ = false;
    editing_ = true;
    const char *const text = el_gets(editor_, &length);
    editing_ = false;
    if (discarded_) {
        Print("^C\n");
        return "";
    }
    if (text == nullptr || StopSignal() != 0)
        return std::nullopt;
    std::string line = text;
    line.erase(line.find_last_not_of(" \t\r\n") + 1);
    if (!line.empty())
        history(history_, &event, H_ENTER, line.c_str());
    return line;
}

bool LineEditor::TakeInterrupt()
{
    if (editing_)
        return false;
    keyboard_.Poll();
    return keyboard_.TakeInterrupt();
}

void LineEditor::PrintAbove(const std::string &lines)
{
    const bool redraw = editing_ && isatty(STDIN_FILENO) && IsForegroundJob();

    Print(redraw ? "\n" + lines : lines);
    if (redraw)
        el_set(editor_, EL_REFRESH);
}

} // namespace judge
