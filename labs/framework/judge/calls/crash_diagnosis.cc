#include "judge/calls/crash_diagnosis.h"

#include "host/markers.h"
#include "judge/calls/allocation_stacks.h"
#include "judge/calls/fill_pattern.h"
#include "judge/calls/rule_advice.h"
#include "judge/support/options.h"
#include "judge/support/printable.h"
#include "judge/support/regex.h"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <fcntl.h>
#include <map>
#include <optional>
#include <poll.h>
#include <sstream>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

namespace judge
{
namespace
{

bool symbolizing = true;

constexpr char kWildPointer[] =
    "The pointer or index is probably uninitialised: it is outside the address "
    "space.\n";

// Runs a command and returns its output. Stops reading after 64 KB, or if the
// command prints nothing for 10 seconds.
std::string CommandOutput(const std::vector<std::string> &words)
{
    std::vector<char *> argv;
    std::string text;
    int ends[2];

    for (const std::string &word : words)
        argv.push_back(const_cast<char *>(word.c_str()));
    argv.push_back(nullptr);
    if (pipe2(ends, O_CLOEXEC) != 0)
        return "";
    const pid_t pid = fork();
    if (pid == 0) {
        const int null = open("/dev/null", O_RDWR);

        dup2(null, 0);
        dup2(ends[1], 1);
        dup2(null, 2);
        execvp(argv[0], argv.data());
        _exit(127);
    }
    close(ends[1]);
    pollfd fd = {ends[0], POLLIN, 0};
    char buffer[4096];
    ssize_t got = 0;
    while (pid > 0 && text.size() < 65536) {
        const int ready = poll(&fd, 1, 10000);
        if (ready < 0 && errno == EINTR)
            continue;
        if (ready != 1 || (got = read(ends[0], buffer, sizeof buffer)) <= 0)
            break;
        text.append(buffer, static_cast<size_t>(got));
    }
    close(ends[0]);
    if (pid > 0) {
        if (got != 0)
            kill(pid, SIGKILL);
        waitpid(pid, nullptr, 0);
    }
    return text;
}

std::string BaseName(const std::string &path)
{
    return path.substr(path.rfind('/') + 1);
}

// Returns the offsets of up to 20 frames of the sanitizer stack trace that
// starts at line `from`. Frames outside the host executable are skipped.
std::vector<std::string> FrameOffsets(const std::vector<std::string> &lines,
                                      size_t from)
{
    static const char frame[] =
        R"(^\s+#[0-9]+ 0x[0-9a-f]+\s+(in \S+ )?\(.*host\+(0x[0-9a-f]+)\))";
    std::vector<std::string> offsets;

    for (size_t i = from; i < lines.size(); i++) {
        if (!lines[i].contains("#"))
            break;
        if (lines[i].size() >= 300 || offsets.size() == 20)
            continue;
        const auto match = Match(lines[i], frame);

        if (!match.empty())
            offsets.push_back(match[2]);
    }
    return offsets;
}

// Returns the frames of a stack that are in student code, innermost first.
std::vector<SourceFrame> StudentFrames(const std::vector<std::string> &lines,
                                       size_t from)
{
    std::vector<SourceFrame> frames = SourceFrames(FrameOffsets(lines, from));

    frames.resize(std::min<size_t>(frames.size(), 12));
    return frames;
}

// Formats one frame per line. `first` introduces the innermost frame.
std::string FormatFrames(const std::vector<SourceFrame> &frames,
                         const char *first)
{
    std::string text;

    for (const SourceFrame &frame : frames)
        text += std::string("  ") + (text.empty() ? first : "called from") +
                " " + frame.Text() +
                (frame.is_provided ? " (provided code)\n" : "\n");
    return text;
}

// Returns the index of the first line at or after `from` that contains `text`,
// or lines.size() if there is none.
size_t FindLine(const std::vector<std::string> &lines, size_t from,
                const char *text)
{
    while (from < lines.size() && !lines[from].contains(text))
        from++;
    return from;
}

// Returns the student's frames in the first stack trace at or after line
// `from`.
std::vector<SourceFrame> NextStack(const std::vector<std::string> &lines,
                                   size_t from)
{
    return StudentFrames(lines, FindLine(lines, from, "    #0 "));
}

// Returns one cycle of a recursion, or all frames if none is repeated.
std::vector<SourceFrame> RecursiveFrames(const std::vector<SourceFrame> &frames)
{
    for (auto first = frames.begin(); first != frames.end(); ++first) {
        const auto again = std::find(first + 1, frames.end(), *first);

        if (again != frames.end())
            return {first, again};
    }
    return frames;
}

// Builds a diagnosis: the cause and location on the first line, followed by
// `details` and the stack trace.
Violation Located(ViolationKind kind, const std::string &cause,
                  const std::string &details,
                  const std::vector<SourceFrame> &frames)
{
    Violation violation{kind, "", cause};

    // Ignore frames in headers, because the location of an inline function does
    // not identify the bug. Prefer the student's files to provided ones.
    const SourceFrame *site = nullptr;
    for (const SourceFrame &frame : frames)
        if (frame.place.contains(".c:") &&
            (site == nullptr || (site->is_provided && !frame.is_provided)))
            site = &frame;
    if (site != nullptr) {
        violation.site = site->Text();
        violation.seen += " in " + violation.site;
    }
    violation.seen += "\n" + details;
    if (site == nullptr || frames.size() > 1)
        violation.seen += FormatFrames(frames, "detected in");
    return violation;
}

// Returns the last 4000 lines. A sanitizer's report follows the debug output.
std::vector<std::string> Lines(const std::string &text)
{
    constexpr std::ptrdiff_t kMaxLines = 4000;
    std::istringstream in(text);
    std::vector<std::string> lines;

    for (std::string line; std::getline(in, line);)
        lines.push_back(line);
    if (lines.size() > kMaxLines)
        lines.erase(lines.begin(), lines.end() - kMaxLines);
    return lines;
}

const struct {
    const char *name, *cause;
    const char *meaning; // null if the process ran out of memory
} kSanitizerErrors[] = {
    {"heap-buffer-overflow", "buffer overflow",
     "access before the start or past the end of a heap block"},
    {"stack-buffer-overflow", "buffer overflow",
     "access before the start or past the end of a local array"},
    {"global-buffer-overflow", "buffer overflow",
     "access before the start or past the end of a constant array"},
    {"heap-use-after-free", "use after free",
     "access to a block that has already been freed"},
    {"stack-use-after-scope", "dangling pointer",
     "access to a local variable that has gone out of scope"},
    {"stack-use-after-return", "dangling pointer",
     "access to a local variable of a function that has returned (the pointer "
     "is uninitialised, or was valid only during an earlier call)"},
    {"stack-buffer-underflow", "buffer underflow",
     "access before the start of a local array"},
    {"attempting double-free", "double free", "the same block was freed twice"},
    {"attempting free on address which was not malloc()-ed", "invalid free",
     "free was called on a pointer that malloc did not return (check that it "
     "is initialised)"},
    {"stack-overflow", "stack overflow",
     "the stack is exhausted (check for infinite recursion)"},
    {"SEGV", "invalid pointer",
     "access to an invalid address (check for a NULL or uninitialised "
     "pointer, or an index or length that is far too large)"},
    {"BUS", "invalid pointer", "access to an invalid address"},
    {"unknown-crash", "invalid access", "access to an invalid address range"},
    {"FPE", "arithmetic error", "division by zero"},
    {"memcpy-param-overlap", "overlapping copy",
     "the source and destination of memcpy overlap (use memmove)"},
    {"negative-size-param", "negative size",
     "a negative size was passed to a function such as memcpy"},
    {"out of memory", "the code ran out of memory", nullptr},
    {"failed to allocate", "the code ran out of memory", nullptr},
};

// Describes where the block in an AddressSanitizer report was freed and
// allocated. Only the first stack of each kind is used, because a forged report
// could contain hundreds.
std::string BlockHistory(const std::vector<std::string> &lines, size_t at)
{
    const auto stack = [&](size_t heading, const char *label) {
        std::vector<SourceFrame> frames = StudentFrames(lines, heading + 1);

        frames.resize(std::min<size_t>(frames.size(), 3));
        return FormatFrames(frames, label);
    };
    const size_t freed = FindLine(lines, at, "freed by thread");
    std::string text;

    if (freed < lines.size() && record_allocation_stacks) {
        text = stack(freed, "freed in");
        if (text.empty())
            text = "  Your code did not free this block. Either the "
                   "pointer is uninitialised and\n"
                   "  holds a leftover address, or it was kept from an "
                   "earlier call. Arguments are\n"
                   "  valid only during their call.\n";
    }
    return text +
           stack(FindLine(lines, at, "allocated by thread"), "allocated in");
}

// Summarises the AddressSanitizer report that starts at line `at`.
Violation DiagnoseAddress(const std::vector<std::string> &lines, size_t at)
{
    // Finds the first line that contains `text`, and returns the substring that
    // matches `pattern`.
    const auto excerpt = [&](const char *text, const char *pattern) {
        const size_t i = FindLine(lines, at, text);
        const auto match =
            Match(i < lines.size() ? Utf8Prefix(lines[i], 300) : "", pattern);

        return match.empty() ? "" : Printable(match[0]);
    };
    const std::string access =
        excerpt(" of size ", "^(READ|WRITE) of size [0-9]+");
    // Example: "0x60.. is located 0 bytes to the right of 4-byte region
    // [0x60.."
    const std::string where = excerpt(" is located ", "located[^[]*[^[ ]");
    ViolationKind kind = ViolationKind::Sanitizer;
    std::string cause = "memory error",
                meaning = Printable(Utf8Prefix(lines[at], 300)) + "\n";
    std::string details = ExplainFillPattern(access + " " + lines[at]);

    for (const auto &error : kSanitizerErrors)
        if (lines[at].contains(error.name)) {
            cause = error.cause;
            meaning.clear();
            if (error.meaning == nullptr)
                kind = ViolationKind::Memory;
            else
                meaning = Format("AddressSanitizer ({}): {}\n", error.name,
                                 error.meaning);
            break;
        }
    // On x86, a fill pattern is a non-canonical address, so the kernel does not
    // report its value.
    if (FindLine(lines, at, "dereference of a high value address") <
        lines.size())
        details = kWildPointer;
    else if (FindLine(lines, at, "address points to the zero page") <
             lines.size())
        cause = "NULL pointer";
    details += meaning;
    if (!access.empty() || !where.empty())
        details += "  " + access +
                   (access.empty() || where.empty() ? "" : ", ") + where + "\n";
    std::vector<SourceFrame> frames = NextStack(lines, at);
    if (lines[at].contains("stack-overflow"))
        frames = RecursiveFrames(frames);
    return Located(kind, cause, details + BlockHistory(lines, at), frames);
}

// Returns the C identifier that follows the last occurrence of `prefix`, or an
// empty string if there is none.
std::string NameAfter(const std::string &text, const std::string &prefix)
{
    const size_t at = text.rfind(prefix);

    if (at == std::string::npos)
        return "";
    const auto match =
        Match(text.substr(at + prefix.size(), 100), R"(^[A-Za-z_]\w*)");
    return match.empty() ? "" : match[0];
}

// Diagnoses a write to a global variable or a use of a forbidden symbol
// (labs/framework/host/traps.h), if that caused the AddressSanitizer report
// that starts at line `at`.
std::optional<Violation> DiagnoseTrap(const std::string &err,
                                      const std::vector<std::string> &lines,
                                      size_t at)
{
    const std::string symbol = NameAfter(err, HOST_MARKER_SYMBOL);
    const bool is_write = err.contains(HOST_MARKER_READ_ONLY) &&
                          !err.contains("caused by a READ memory access");
    const std::string variable =
        is_write ? NameAfter(err, " inside of global variable '") : "";

    if (symbol.empty() && variable.empty())
        return std::nullopt;
    const RuleAdvice advice =
        symbol.empty() ? AdviceForVariable(variable) : AdviceForSymbol(symbol);
    return Located(ViolationKind::Forbidden, advice.problem,
                   advice.remedy + "\n", NextStack(lines, at));
}

Violation DiagnoseUndefined(const std::vector<std::string> &lines, size_t at)
{
    std::string text = Utf8Prefix(lines[at], 400);
    const size_t colon = text.find(".c:");
    const size_t slash =
        colon == std::string::npos ? colon : text.rfind('/', colon);

    if (slash != std::string::npos)
        text = text.substr(slash + 1);
    std::string fill = ExplainFillPattern(text);
    if (fill.empty() && !Match(text, "address 0x[1-9a-f][0-9a-f]{14}").empty())
        fill = kWildPointer;
    const bool is_null = text.contains("null pointer");
    const auto place = Match(text, "^([^:]+:)([0-9]+):[0-9]+: runtime error: ");
    std::vector<SourceFrame> frames = NextStack(lines, at);

    // The stack is missing if the sanitizer died while inspecting a bad
    // address. The host prints another one before the report.
    if (frames.empty())
        frames = NextStack(lines, FindLine(lines, 0, HOST_MARKER_RECOVERABLE));
    if (!place.empty() && frames.empty())
        frames = {{"code", Printable(place[1])}};
    // In optimised code, the line number in the sanitizer's message is more
    // accurate than the one in the stack trace.
    if (!place.empty() && !frames.empty() &&
        frames[0].place.starts_with(place[1])) {
        frames[0].place = place[1] + place[2];
        text.erase(0, place[0].size());
    }
    return Located(ViolationKind::Sanitizer,
                   is_null ? "NULL pointer" : "undefined behaviour",
                   fill + Printable(text) + "\n", frames);
}

const char *SyscallHint(int number)
{
    // These are the system calls that an ordinary C program might make by
    // accident. Their numbers vary by architecture, and some calls exist only
    // on certain architectures.
    switch (number) {
#ifdef SYS_open
    case SYS_open:
#endif
    case SYS_openat:
        return "open: opening a file";
    case SYS_clone:
        return "clone: starting a thread or process";
    case SYS_nanosleep:
    case SYS_clock_nanosleep:
        return "nanosleep: sleeping";
#ifdef SYS_fork
    case SYS_fork:
    case SYS_vfork:
        return "fork: starting a process";
#endif
    case SYS_socket:
        return "socket: opening a connection";
    case SYS_kill:
        return "kill: sending a signal";
    case SYS_ptrace:
        return "ptrace: tracing a process";
    default:
#ifdef __x86_64__
        return "look up the number in /usr/include/asm/unistd_64.h";
#else
        return "look up the number in /usr/include/asm-generic/unistd.h";
#endif
    }
}

const char kForbidden[] = HOST_MARKER_FORBIDDEN;

std::string FormatOutput(const std::string &out, const std::string &err)
{
    const std::string text = Printable(out + err);

    return text.empty() ? "" : "Output:\n" + Tail(text, 12);
}

Violation DiagnoseAbort(const std::string &out, const std::string &err)
{
    const size_t stack =
        std::min(err.rfind("\n" HOST_MARKER_STACK), err.size());
    std::string printed = err.substr(0, stack), assertion;
    const std::vector<std::string> lines = Lines(printed);
    const auto match =
        Match(lines.empty() ? "" : Utf8Prefix(lines.back(), 1000),
              "[^/ ]+:[0-9]+: \\w+: Assertion .* failed[.]$");

    if (!match.empty())
        assertion = Printable(match[0]) + "\n";
    Violation violation = Located(
        ViolationKind::Crash, match.empty() ? "abort" : "failed assertion",
        Format("{}the code was killed by signal {} ({}): it called abort() or "
               "failed an assertion\n",
               assertion, SIGABRT, strsignal(SIGABRT)),
        NextStack(Lines(err.substr(stack)), 0));
    if (!match.empty() && lines.size() == 1)
        printed.clear();
    violation.seen += FormatOutput(out, printed);
    return violation;
}

Violation DiagnoseForbidden(const std::string &out, const std::string &err)
{
    const size_t at = err.rfind(kForbidden);
    const int number =
        at == std::string::npos
            ? -1
            : std::atoi(err.c_str() + at + sizeof kForbidden - 1);

    // The grader's sandbox is installed before the hosts are forked, so it does
    // not know their PIDs and forbids tgkill entirely
    // (grader/sandbox/confine/seccomp_filter.c). abort() is the only permitted
    // function that uses tgkill.
    if (number == SYS_tgkill)
        return DiagnoseAbort(out, err.substr(0, at));
    if (number < 0)
        return {ViolationKind::Forbidden, "",
                "the code made a forbidden system call and was killed. "
                "Student code must not do I/O; use only the functions in the "
                "lab's headers and the allowed C library functions.\n"};
    return {ViolationKind::Forbidden, "",
            Format("the code made a forbidden system call: number {} ({}). "
                   "Student code must not do I/O; use only the functions in "
                   "the lab's headers and the allowed C library functions.\n",
                   number, SyscallHint(number))};
}

Violation DiagnoseSignal(int signal, const std::string &out,
                         const std::string &err)
{
    if (signal == SIGSYS)
        return DiagnoseForbidden(out, err);
    if (signal == SIGABRT)
        return DiagnoseAbort(out, err);
    // The sandbox prints this message when it enforces its memory limit.
    if (err.contains(kSandboxMemoryLimit))
        return {ViolationKind::Memory, "",
                "the process used too much memory and was killed. Check for "
                "an infinite loop that allocates memory, or for deep "
                "recursion with large arrays.\n"};
    if (signal == SIGKILL || signal == SIGXCPU)
        return {ViolationKind::Hang, "",
                "the code exceeded its CPU time limit (or killed its own "
                "process): the last call did not return.\n" +
                    FormatOutput(out, err)};
    return {ViolationKind::Crash, "",
            Format("the code was killed by signal {} ({}){}\n{}", signal,
                   strsignal(signal),
                   signal == SIGILL
                       ? ": it called __builtin_trap() or jumped to "
                         "an address that contains no valid code"
                       : "",
                   FormatOutput(out, err))};
}

} // namespace

void EnableSymbolizer(bool on)
{
    symbolizing = on;
}

static std::vector<std::optional<SourceFrame>>
RunSymbolizer(const std::vector<std::string> &offsets)
{
    std::vector<std::string> command = TheOptions().symbolizer;
    std::vector<std::optional<SourceFrame>> locations;

    if (offsets.empty() || !symbolizing)
        return locations;
    command.insert(command.end(), offsets.begin(), offsets.end());
    // One bug often fails many tests with the same stack.
    static std::map<std::vector<std::string>, std::string> cache;
    std::string &output = cache[command];
    if (output.empty())
        output = CommandOutput(command);
    // Each line looks like "ring_join at /home/ann/starter/ring.c:120". Frames
    // in the kit's own code, whose paths contain dynamo-kit/, become
    // nullopt. So do the sanitizers' frames, which are not in C files.
    for (std::string line : Lines(Printable(output))) {
        // The discriminator identifies a basic block within the line, which
        // does not help the reader.
        line = line.substr(0, line.find(" (discriminator "));
        const size_t at = line.find(" at ");
        const bool in_kit = line.contains("dynamo-kit/") ||
                            line.contains("??") ||
                            line.contains("libsanitizer/") ||
                            (!line.contains(".c:") && !line.contains(".h:")) ||
                            line.starts_with("__") || line.starts_with("_Z");

        if (at == std::string::npos || in_kit || line.size() > 600) {
            locations.emplace_back();
            continue;
        }
        const std::string path = line.substr(at + 4);
        locations.push_back(SourceFrame{
            line.substr(0, at), BaseName(path),
            BaseName(path.substr(0, path.rfind('/'))) == "provided"});
    }
    return locations;
}

std::vector<SourceFrame> SourceFrames(const std::vector<std::string> &offsets)
{
    std::vector<SourceFrame> frames;

    for (const auto &frame : RunSymbolizer(offsets))
        if (frame)
            frames.push_back(*frame);
    return frames;
}

std::vector<std::string> Symbolize(const std::vector<std::string> &offsets)
{
    std::vector<std::string> locations;

    for (const auto &frame : RunSymbolizer(offsets))
        locations.push_back(frame ? frame->Text() : "");
    return locations;
}

std::string DescribeStoppedStack(const std::string &err)
{
    const size_t at = err.rfind(HOST_MARKER_STACK);

    if (at == std::string::npos)
        return "";
    return FormatFrames(StudentFrames(Lines(err.substr(at)), 1), "stopped in");
}

std::string ExternalSignal(int status)
{
    if (!WIFSIGNALED(status))
        return "";
    switch (WTERMSIG(status)) {
    case SIGKILL:
    case SIGTERM:
    case SIGINT:
    case SIGHUP:
    case SIGQUIT:
        return Format("signal {} ({})", WTERMSIG(status),
                      strsignal(WTERMSIG(status)));
    default:
        return "";
    }
}

void ThrowKilledExternally(const std::string &how)
{
    throw InfraError(
        "a host process was killed externally: " + how +
            ". Either another program killed it, or this machine ran out of "
            "memory or processes. Close other programs and try again with "
            "JOBS=1. If "
            "this happens every time, check for an infinite loop that "
            "allocates memory.",
        Fault::External);
}

bool FailedToStart(int status, const std::string &err)
{
    const int code = WIFEXITED(status) ? WEXITSTATUS(status) : 0;

    // If the executable exists but cannot be run, it was linked incorrectly.
    // This is not a sandbox failure.
    if (err.contains(kSandboxCannotRun))
        return false;
    return (code >= 125 && code <= 127) || err.starts_with("bwrap: ") ||
           err.starts_with(kSandboxPrefix);
}

Violation DiagnoseExit(int status, const std::string &out,
                       const std::string &err)
{
    const std::vector<std::string> lines = Lines(err);
    const std::string no_memory = HOST_MARKER_NO_MEMORY;

    for (size_t i = 0; i < lines.size(); i++) {
        const bool address = lines[i].contains("ERROR: AddressSanitizer");

        if (!address && !lines[i].contains(": runtime error: "))
            continue;
        const auto trap = address ? DiagnoseTrap(err, lines, i) : std::nullopt;
        Violation violation = trap      ? *trap
                              : address ? DiagnoseAddress(lines, i)
                                        : DiagnoseUndefined(lines, i);
        violation.is_minor = err.contains(HOST_MARKER_RECOVERABLE);
        // If an allocation failed earlier, mention it, because the crash may be
        // caused by an unchecked NULL result.
        for (const std::string &line : lines)
            if (line.starts_with(no_memory))
                violation.seen +=
                    Format("before the error, {}\n{}",
                           Printable(Utf8Prefix(
                               line.substr(sizeof HOST_MARKER - 1), 200)),
                           ExplainFillPattern(line));
        violation.seen += FormatOutput(out, "");
        return violation;
    }
    if (WIFSIGNALED(status))
        return DiagnoseSignal(WTERMSIG(status), out, err);
    const int code = WEXITSTATUS(status);
    if (code == 98 && err.contains(kForbidden))
        return DiagnoseForbidden(out, err);
    if (code == 64)
        return {ViolationKind::Channel, "",
                "the host lost its channel to the judge. Descriptors 0 to 4 "
                "belong to the host; do not close them or use them "
                "directly.\n" +
                    FormatOutput(out, err)};
    // Shells and sandboxes exit with 128 + N if their child is killed by signal
    // N.
    if (code > 128 && code < 160)
        return DiagnoseSignal(code - 128, out, err);
    return {ViolationKind::Exit, "",
            Format("the code terminated the process (exit status {}) instead "
                   "of returning from the call\n{}",
                   code, FormatOutput(out, err))};
}

} // namespace judge
