// saved_session.h: records a session at the prompt, and saves it as a scenario.
//
// A session runs in real time and may start with old data, so its results need
// not be reproducible. Saving therefore replays it in the simulator, and keeps
// only the expectations that hold in both runs.
#pragma once

#include "cluster/real_cluster.h"
#include "launcher/interpreter/interpreter.h"

namespace judge
{

class SavedSession
{
  public:
    struct Entry {
        NemesisLine line;
        uint64_t start_us = 0;
        // The result of a put or get, in the syntax of `expect`.
        std::string outcome = {};
        bool succeeded = false;
        bool omitted = false; // the line fails, so it is saved as a comment
    };

    explicit SavedSession(RealSetup setup) : setup_(std::move(setup))
    {
    }

    // Runs a line, and records it unless it is rejected.
    void Run(Interpreter &interpreter, const NemesisLine &line);
    // Records that all nodes are about to be restarted.
    void RecordRestart(const Stage &stage);
    // Runs a `save` command, and returns the message for the user.
    std::string Save(const NemesisLine &line);

  private:
    RealSetup setup_;
    std::vector<Entry> entries_;
    std::map<std::string, std::string> written_; // file contents, by path
};

} // namespace judge
