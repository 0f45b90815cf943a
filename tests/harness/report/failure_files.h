// failure_files.h: what a failed test leaves beside its text, in files named after it:
//
//     Suite.Test.jsonl, .html   the trace of a cluster's run, and its page
//     Suite.Test.nemesis        what befell the cluster, as a script
//     Suite.Test.steps, .gdb    the calls, for the host alone under gdb
//
// They lie in the folder --steps. Without that folder none is written.
#pragma once

#include "harness/report/outcome.h"

#include <string>

namespace judge
{

class FailureFiles
{
  public:
    explicit FailureFiles(const std::string &test);

    std::string Path(const char *ending) const;

    // Removes what an earlier failure left; not the script that is being followed.
    void Remove(const char *ending) const;
    void RemoveAll() const;

    // The trace and its page. Returns the line that names the page.
    std::string SaveTrace(const std::string &trace) const;

    // A script that repeats the faults of `outcome`. `origin`: the run it is of, in
    // words; `again`: the command that follows the script. Returns whether there is one
    // now.
    bool SaveFaults(const struct Outcome &outcome, const std::string &origin,
                    const std::string &again) const;

    // The calls, and where gdb stops in them. Returns whether there are any.
    bool SaveCalls(const Session &session) const;

  private:
    std::string test_;
};

// Throws InfraError.
void WriteFile(const std::string &path, const std::string &text);

} // namespace judge
