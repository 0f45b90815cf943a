#include "judge/output/failure_files.h"

#include "judge/support/file_url.h"
#include "judge/support/options.h"
#include "scenario/fault_script.h"
#include "trace/html_page.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <sys/stat.h>

namespace judge
{
namespace
{

void CreateParentDirectories(const std::string &path)
{
    for (size_t at = 1; at < path.size(); at++)
        if (path[at] == '/')
            mkdir(path.substr(0, at).c_str(), 0777);
}

// Formats the choices that were made before the run began as "drawn" lines of a
// fault script.
std::string DrawnLines(const std::string &test, const Outcome &outcome)
{
    constexpr size_t kPerLine = 20; // numbers per line
    size_t drawn = outcome.drawn;
    std::string text;

    while (drawn > 0 && outcome.taken[drawn - 1] == 0)
        drawn--; // trailing zeros are implicit
    for (size_t at = 0; at == 0 || at < drawn; at += kPerLine) {
        text += "drawn " + test;
        for (size_t k = at; k < std::min(at + kPerLine, drawn); k++)
            text += " " + std::to_string(outcome.taken[k]);
        text += "\n";
    }
    const auto script = LoadedFaultScript();
    if (script != nullptr && !script->ReplaysRandomFaults() &&
        outcome.refusal.empty())
        text += "scripted\n";
    return text;
}

} // namespace

void WriteFile(const std::string &path, const std::string &text)
{
    std::ofstream file(path, std::ios::binary);

    file << text;
    if (!file.flush())
        throw InfraError("cannot write " + path + ": " + std::strerror(errno));
}

FailureFiles::FailureFiles(const std::string &test) : test_(test)
{
}

std::string FailureFiles::Path(const char *extension) const
{
    return TheOptions().steps + "/" + test_ + extension;
}

void FailureFiles::Remove(const char *extension) const
{
    const auto script = LoadedFaultScript();

    // Do not delete the fault script that is in use, even if an earlier failure
    // created it.
    if (!TheOptions().steps.empty() &&
        (script == nullptr || script->file != Path(extension)))
        std::remove(Path(extension).c_str());
}

void FailureFiles::RemoveAll() const
{
    for (const char *extension : {".gdb", ".steps", ".calls", ".jsonl", ".html",
                                  ".nemesis", ".scenario", ".txt"})
        Remove(extension);
}

std::string FailureFiles::SaveTrace(const std::string &trace) const
{
    const std::string page = Path(".html");

    if (TheOptions().steps.empty())
        return "";
    CreateParentDirectories(page);
    try {
        WriteFile(Path(".jsonl"), trace);
        WriteFile(page, TracePage(trace));
    } catch (const std::runtime_error &error) {
        return std::string("  Picture   could not be generated: ") +
               error.what() + "\n";
    }
    char *resolved = realpath(page.c_str(), nullptr);
    const std::string path = resolved != nullptr ? resolved : page;
    std::free(resolved);
    return "  Picture   " + FileUrl(path) + "\n";
}

bool FailureFiles::SaveFaults(const Outcome &outcome, const std::string &origin,
                              const std::string &command) const
{
    const std::string path = Path(".nemesis");

    // Do not overwrite the fault script that is in use.
    if (TheOptions().steps.empty() ||
        (LoadedFaultScript() != nullptr && LoadedFaultScript()->file == path))
        return false;
    CreateParentDirectories(path);
    try {
        WriteFile(
            path,
            "# The faults injected in a failing run of " + test_ + "\n# (" +
                origin + "). To replay them, run:\n#     " + command +
                "\n# The \"drawn\" lines record the random choices that set "
                "up the test, including its\n# clients. If you delete those "
                "lines, SEED and CASE determine the choices.\n" +
                DrawnLines(test_, outcome) + outcome.faults);
    } catch (const InfraError &) {
        return false; // the report must not mention a missing file
    }
    return true;
}

bool FailureFiles::SaveCalls(const Session &session) const
{
    const std::vector<uint8_t> &script = session.Script();
    std::string function;

    if (TheOptions().steps.empty() || script.empty())
        return false;
    for (const Step &step : session.Steps())
        if (!step.function.empty())
            function = step.function;
    CreateParentDirectories(Path(".steps"));
    std::ofstream(Path(".steps"), std::ios::binary)
        .write(reinterpret_cast<const char *>(script.data()),
               static_cast<std::streamsize>(script.size()));
    std::ofstream gdb(Path(".gdb"));
    // These calls run a program's handlers, whose names are not known here.
    if (function.rfind("node_", 0) == 0) {
        const std::string event = function.substr(5);

        gdb << "source labs/framework/scripts/replay.gdb\n"
            << "set args --replay " << Path(".steps") << " --quiet\n"
            << "run-to-handler " << session.ScriptCalls()
            << (event == "open" || event == "close" ? " " : " on_") << event
            << "\n";
        return static_cast<bool>(gdb);
    }
    gdb << "source labs/framework/scripts/slices.gdb\n"
        << "set breakpoint pending on\n"
        << "set confirm off\n"
        << "set print frame-arguments all\n"
        << "set substitute-path dynamo-kit labs\n"
        << "break host_before_step if step == " << session.ScriptCalls() << "\n"
        << "run\n"
        << "tbreak " << function << "\n"
        << "continue\n";
    return static_cast<bool>(gdb);
}

void FailureFiles::SaveNodeCalls(const std::string &calls) const
{
    if (TheOptions().steps.empty() || calls.empty())
        return;
    CreateParentDirectories(Path(".calls"));
    std::ofstream(Path(".calls")) << calls;
}

bool FailureFiles::SaveStepList(const std::string &text) const
{
    if (TheOptions().steps.empty())
        return false;
    CreateParentDirectories(Path(".txt"));
    std::ofstream file(Path(".txt"));
    file << text;
    return static_cast<bool>(file.flush());
}

bool FailureFiles::SaveScenario(const std::string &scenario) const
{
    Remove(".scenario");
    if (TheOptions().steps.empty() || scenario.empty())
        return false;
    CreateParentDirectories(Path(".scenario"));
    std::ofstream file(Path(".scenario"));
    file << "# A failing run of " << test_ << ".\n" << scenario;
    return static_cast<bool>(file.flush());
}

} // namespace judge
