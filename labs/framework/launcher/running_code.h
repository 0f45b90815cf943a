// running_code.h: manages the student's executable for the prompt. Detects
// source changes and rebuilds on request.
#pragma once

#include "launcher/launch_options.h"

#include <functional>

namespace judge
{

class RunningCode
{
  public:
    // Selects the host of `program`, like UseHostOf. The session uses a hard
    // link to the host, so that a failed build, or a build in another terminal,
    // does not affect nodes that restart.
    RunningCode(LaunchOptions options, const std::string &program);
    ~RunningCode();
    RunningCode(const RunningCode &) = delete;
    RunningCode &operator=(const RunningCode &) = delete;

    // Returns the names of the source files that differ from the running code
    // and have changed since the previous call.
    std::vector<std::string> TakeEdits();

    // Builds the sources, and throws a UsageError if that fails. `wait` is
    // called repeatedly meanwhile, and may throw to cancel the build.
    void Rebuild(const std::function<void()> &wait);
    // Makes new host processes use the latest build. All simulated nodes must
    // be destroyed first.
    void UseLatestBuild();

  private:
    using Checksums = std::map<std::string, size_t>; // by file name

    Checksums ReadSources() const;
    bool LinkHost() const;

    const std::string source_, command_, node_;
    std::filesystem::path host_;
    std::filesystem::path link_; // empty if the host is used directly
    Checksums built_, seen_;
};

} // namespace judge
