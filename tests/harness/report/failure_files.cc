#include "harness/report/failure_files.h"

#include "harness/base/options.h"
#include "harness/script/fault_script.h"
#include "harness/trace/html_page.h"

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

void MakeFolders(const std::string &path)
{
    for (size_t at = 1; at < path.size(); at++)
        if (path[at] == '/')
            mkdir(path.substr(0, at).c_str(), 0777);
}

// Formats the choices that were made before the run began as "drawn" lines of a
// fault script.
std::string DrawnLines(const std::string &test, const Outcome &outcome)
{
    constexpr size_t kNumbers = 20; // numbers per line
    size_t drawn = outcome.drawn;
    std::string text;

    while (drawn > 0 && outcome.taken[drawn - 1] == 0)
        drawn--; // trailing zeros are implicit
    for (size_t at = 0; at == 0 || at < drawn; at += kNumbers) {
        text += "drawn " + test;
        for (size_t k = at; k < std::min(at + kNumbers, drawn); k++)
            text += " " + std::to_string(outcome.taken[k]);
        text += "\n";
    }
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

std::string FailureFiles::Path(const char *ending) const
{
    return TheOptions().steps + "/" + test_ + ending;
}

void FailureFiles::Remove(const char *ending) const
{
    const auto script = TheNemesis();

    // Keep the fault script that is in use, which may have been saved by an
    // earlier failure.
    if (!TheOptions().steps.empty() &&
        (script == nullptr || script->file != Path(ending)))
        std::remove(Path(ending).c_str());
}

void FailureFiles::RemoveAll() const
{
    for (const char *ending : {".gdb", ".steps", ".jsonl", ".html", ".nemesis"})
        Remove(ending);
}

std::string FailureFiles::SaveTrace(const std::string &trace) const
{
    const std::string page = Path(".html");

    if (TheOptions().steps.empty())
        return "";
    MakeFolders(page);
    try {
        WriteFile(Path(".jsonl"), trace);
        WriteFile(page, TracePage(trace));
    } catch (const std::runtime_error &error) {
        return std::string("  Picture   cannot be made: ") + error.what() +
               "\n";
    }
    char *whole = realpath(page.c_str(), nullptr);
    const std::string path = whole != nullptr ? whole : page;
    std::free(whole);
    return "  Picture   file://" + path + "\n";
}

bool FailureFiles::SaveFaults(const Outcome &outcome, const std::string &origin,
                              const std::string &again) const
{
    const std::string path = Path(".nemesis");

    // Do not overwrite the fault script that is in use.
    if (TheOptions().steps.empty() ||
        (TheNemesis() != nullptr && TheNemesis()->file == path))
        return false;
    MakeFolders(path);
    try {
        WriteFile(
            path,
            "# The faults of the cluster in a run of " + test_ +
                " that broke its rule\n# (" + origin + "). Again:\n#     " +
                again +
                "\n# What the test drew before that, its clients among "
                "it; without the drawn lines\n# SEED and CASE draw it:\n" +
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
    MakeFolders(Path(".steps"));
    std::ofstream(Path(".steps"), std::ios::binary)
        .write(reinterpret_cast<const char *>(script.data()),
               static_cast<std::streamsize>(script.size()));
    std::ofstream gdb(Path(".gdb"));
    gdb << "set breakpoint pending on\n"
        << "set confirm off\n"
        << "set print frame-arguments all\n"
        << "set substitute-path dynamo-kit labs\n"
        << "break host_before_step if step == " << session.ScriptCalls() << "\n"
        << "run\n"
        << "tbreak " << function << "\n"
        << "continue\n";
    return static_cast<bool>(gdb);
}

} // namespace judge
