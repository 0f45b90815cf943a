// failure_files.h: the files that are saved for a failed test, named after the
// test:
//
//     Suite.Test.jsonl, .html   the trace of a cluster run, and its HTML page
//     Suite.Test.nemesis        the injected faults, as a fault script
//     Suite.Test.scenario       the run as single steps, for `make step`
//     Suite.Test.steps, .gdb    the calls, for replaying in a host under gdb
//     Suite.Test.txt            all calls, if the report lists only some
//     Suite.Test.calls          the calls to a cluster's nodes, for gdb
//     Suite.Test.shrunk         the choices of the shrunk case, for `CASE=`
//
// The files are written to the --steps directory. If that option is empty, no
// files are written.
#pragma once

#include "runner/output/outcome.h"

#include <string>

namespace judge
{

class FailureFiles
{
  public:
    explicit FailureFiles(const std::string &test);

    std::string Path(const char *extension) const;

    // Remove files saved by an earlier failure, except for the fault script
    // that is in use.
    void Remove(const char *extension) const;
    void RemoveAll() const;

    // Saves the trace and its HTML page. Returns ReportFields::picture.
    std::string SaveTrace(const std::string &trace) const;

    // Saves a script that reproduces the faults of `outcome`. `origin`
    // describes the run, and `command` is the command that replays the script.
    // Returns true if the file was written.
    bool SaveFaults(const struct Outcome &outcome, const std::string &origin,
                    const std::string &command) const;

    // Saves the session's calls, and a gdb script that stops at the last call.
    // Returns true if the files were written.
    bool SaveCalls(const Session &session) const;

    // Saves the calls to a cluster's nodes (trace/recording.h), if any.
    void SaveNodeCalls(const std::string &calls) const;

    // Saves the list of all steps. Returns true if the file was written.
    bool SaveStepList(const std::string &text) const;

    // Saves a run as a scenario. Returns true if the file was written.
    bool SaveScenario(const std::string &scenario) const;

    // Save and load the result of shrinking case `number` of `seed`. Loading
    // returns nullopt if the file is missing or belongs to another case.
    void SaveShrunkCase(uint64_t seed, uint64_t number,
                        const ShrunkCase &shrunk) const;
    std::optional<ShrunkCase> LoadShrunkCase(uint64_t seed,
                                             uint64_t number) const;

  private:
    std::string test_;
};

// Replaces a regular file atomically. Throws InfraError if the file cannot be
// written.
void WriteFile(const std::string &path, const std::string &text);

} // namespace judge
