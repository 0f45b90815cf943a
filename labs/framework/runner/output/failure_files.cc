#include "runner/output/failure_files.h"

#include "judge/support/file_url.h"
#include "judge/support/options.h"
#include "scenario/fault_script.h"
#include "trace/html_page.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <sys/stat.h>
#include <unistd.h>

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
            text += Format(" {}", outcome.taken[k]);
        text += "\n";
    }
    if (outcome.has_scripted_faults)
        text += "scripted\n";
    return text;
}

// Returns false if the file cannot be written. An earlier failure's file is
// then removed, so that it is not mistaken for this one's.
bool SaveFile(const std::string &path, const std::string &text)
{
    CreateParentDirectories(path);
    try {
        WriteFile(path, text);
    } catch (const InfraError &) {
        std::remove(path.c_str());
        return false;
    }
    return true;
}

// Returns a line that identifies a case of a test.
std::string CaseHeading(uint64_t seed, uint64_t number)
{
    return Format("seed {} case {} script {}", seed, number,
                  TheOptions().nemesis);
}

} // namespace

void WriteFile(const std::string &path, const std::string &text)
{
    struct stat status = {};
    // Links and devices, such as /dev/stdout, must survive.
    const bool in_place =
        lstat(path.c_str(), &status) == 0 && !S_ISREG(status.st_mode);
    const std::string partial = Format("{}.partial{}", path, getpid());
    std::ofstream file(in_place ? path : partial, std::ios::binary);

    file << text;
    file.close();
    if (file && (in_place || std::rename(partial.c_str(), path.c_str()) == 0))
        return;
    const std::string reason = std::strerror(errno);
    std::remove(partial.c_str());
    throw InfraError(Format("cannot write {}: {}", path, reason));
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
                                  ".nemesis", ".scenario", ".txt", ".shrunk"})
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
        WriteFile(page, TracePage(trace, page));
    } catch (const std::runtime_error &error) {
        Remove(".html"); // it would show an earlier failure
        return std::string("could not be generated: ") + error.what();
    }
    return FileUrl(std::filesystem::absolute(page).lexically_normal());
}

bool FailureFiles::SaveFaults(const Outcome &outcome, const std::string &origin,
                              const std::string &command) const
{
    const std::string path = Path(".nemesis");

    // Do not overwrite the fault script that is in use.
    if (TheOptions().steps.empty() ||
        (LoadedFaultScript() != nullptr && LoadedFaultScript()->file == path))
        return false;
    return SaveFile(
        path, "# The faults injected in a failing run of " + test_ + "\n# (" +
                  origin + "). To replay them, run:\n#     " + command +
                  "\n# The \"drawn\" lines record the random choices that set "
                  "up the test, including its\n# clients. If you delete those "
                  "lines, SEED and CASE determine the choices.\n" +
                  DrawnLines(test_, outcome) + outcome.faults);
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
    if (!SaveFile(Path(".steps"), std::string(script.begin(), script.end()))) {
        Remove(".gdb");
        return false;
    }
    // These calls run a program's handlers, whose names are not known here.
    if (function.starts_with("node_")) {
        const std::string event = function.substr(5);

        return SaveFile(Path(".gdb"),
                        Format("source labs/framework/scripts/replay.gdb\n"
                               "set args --replay {} --quiet\n"
                               "run-to-handler {} {}{}\n",
                               Path(".steps"), session.ScriptCalls(),
                               event == "open" || event == "close" ? "" : "on_",
                               event));
    }
    return SaveFile(Path(".gdb"),
                    Format("source labs/framework/scripts/slices.gdb\n"
                           "set breakpoint pending on\n"
                           "set confirm off\n"
                           "set print frame-arguments all\n"
                           "set substitute-path dynamo-kit labs\n"
                           "break host_before_step if step == {}\n"
                           "run\n"
                           "tbreak {}\n"
                           "continue\n",
                           session.ScriptCalls(), function));
}

void FailureFiles::SaveNodeCalls(const std::string &calls) const
{
    if (!TheOptions().steps.empty() && !calls.empty())
        SaveFile(Path(".calls"), calls);
}

bool FailureFiles::SaveStepList(const std::string &text) const
{
    return !TheOptions().steps.empty() && SaveFile(Path(".txt"), text);
}

bool FailureFiles::SaveScenario(const std::string &scenario) const
{
    Remove(".scenario");
    if (TheOptions().steps.empty() || scenario.empty())
        return false;
    return SaveFile(Path(".scenario"),
                    Format("# A failing run of {}.\n{}", test_, scenario));
}

void FailureFiles::SaveShrunkCase(uint64_t seed, uint64_t number,
                                  const ShrunkCase &shrunk) const
{
    std::string text =
        Format("{}\n{}", CaseHeading(seed, number), shrunk.reductions);

    for (const uint64_t choice : shrunk.choices)
        text += Format(" {}", choice);
    if (!TheOptions().steps.empty())
        SaveFile(Path(".shrunk"), text + "\n");
}

std::optional<ShrunkCase> FailureFiles::LoadShrunkCase(uint64_t seed,
                                                       uint64_t number) const
{
    if (TheOptions().steps.empty())
        return std::nullopt;
    std::ifstream file(Path(".shrunk"));
    std::string heading;
    ShrunkCase shrunk;

    if (!std::getline(file, heading) || heading != CaseHeading(seed, number) ||
        !(file >> shrunk.reductions))
        return std::nullopt;
    for (uint64_t choice; file >> choice;)
        shrunk.choices.push_back(choice);
    return shrunk;
}

} // namespace judge
