#include "launcher/running_code.h"

#include "judge/calls/fork_server.h"
#include "judge/calls/host_pool.h"
#include "judge/support/child_reaper.h"

#include <csignal>
#include <cstring>
#include <fstream>
#include <spawn.h>
#include <sstream>
#include <sys/wait.h>
#include <unistd.h>

namespace judge
{
namespace
{

namespace fs = std::filesystem;

// Runs a shell command in its own process group, which is terminated if `wait`
// throws. Returns whether the command succeeded.
bool RunCancellable(const char *const *argv, const std::function<void()> &wait)
{
    posix_spawnattr_t attributes;
    pid_t pid = -1;
    int status = -1;

    posix_spawnattr_init(&attributes);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSID);
    const int error = posix_spawn(&pid, "/bin/sh", nullptr, &attributes,
                                  const_cast<char *const *>(argv), environ);
    posix_spawnattr_destroy(&attributes);
    if (error != 0)
        throw InfraError(std::string("cannot start the build: ") +
                         std::strerror(error));
    RegisterChild(pid);
    try {
        while (waitpid(pid, &status, WNOHANG) == 0)
            wait();
    } catch (...) {
        kill(-pid, SIGTERM);
        waitpid(pid, nullptr, 0);
        UnregisterChild(pid);
        throw;
    }
    UnregisterChild(pid);
    return status == 0;
}

} // namespace

RunningCode::RunningCode(LaunchOptions options, const std::string &program)
    : source_(options.Text("source")), command_(options.Text("rebuild")),
      node_(LinkedNodeOf(options, program)), built_(ReadSources()),
      seen_(built_)
{
    const auto host = options.hosts.find(LabOf(program));

    if (host != options.hosts.end() && !command_.empty()) {
        host_ = host->second;
        // Crash reports recognise a host's stack frames by the suffix "host".
        link_ = host_.parent_path() / Format("running-{}-host", getpid());
        if (LinkHost())
            host->second = link_;
        else
            link_.clear();
    }
    UseHostOf(options, program);
}

RunningCode::~RunningCode()
{
    unlink(link_.c_str());
}

bool RunningCode::LinkHost() const
{
    std::error_code error;

    unlink(link_.c_str());
    fs::create_hard_link(host_, link_, error);
    // Some shared folders do not support hard links.
    return !error || fs::copy_file(host_, link_, error);
}

RunningCode::Checksums RunningCode::ReadSources() const
{
    Checksums checksums;
    std::error_code ignored;

    for (const auto &entry : fs::directory_iterator(source_, ignored)) {
        const std::string name = entry.path().filename();
        const std::string extension = entry.path().extension();
        std::ostringstream text;

        if (name[0] == '.' || (extension != ".c" && extension != ".h") ||
            !entry.is_regular_file(ignored))
            continue;
        text << std::ifstream(entry.path()).rdbuf();
        checksums[name] = std::hash<std::string>()(text.str());
    }
    return checksums;
}

std::vector<std::string> RunningCode::TakeEdits()
{
    Checksums current = ReadSources();
    std::vector<std::string> names;

    // A missing file has the checksum 0.
    for (const auto &[name, checksum] : built_)
        current.emplace(name, 0);
    for (const auto &[name, checksum] : current)
        if (checksum != built_[name] && checksum != seen_[name])
            names.push_back(name);
    seen_ = current;
    return names;
}

void RunningCode::Rebuild(const std::function<void()> &wait)
{
    if (command_.empty())
        throw UsageError("'reload' works only in a cluster that was started "
                         "with make cluster");
    const std::string script = command_ + " \"$@\" </dev/null";
    const char *const node = node_.empty() ? nullptr : node_.c_str();
    const char *const argv[] = {"sh",          "-c", script.c_str(), "sh",
                                host_.c_str(), node, nullptr};

    // Read the files first, so that an edit during the build is reported.
    seen_ = ReadSources();
    if (!RunCancellable(argv, wait))
        throw UsageError("the build failed, so the nodes keep the old code. "
                         "Fix the errors above, and type reload again");
    built_ = seen_;
}

void RunningCode::UseLatestBuild()
{
    StopIdleHosts();
    ForkServer::KillServers();
    if (!link_.empty() && !LinkHost())
        throw UsageError("cannot copy " + host_.string() +
                         "; wait for other builds to finish, and type reload "
                         "again");
}

} // namespace judge
