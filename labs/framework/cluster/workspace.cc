#include "cluster/workspace.h"

#include "judge/support/child_reaper.h"
#include "judge/support/violation.h"

#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <fcntl.h>
#include <spawn.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

namespace fs = std::filesystem;

namespace judge
{
namespace
{

constexpr int kMaxAttempts = 100;
constexpr uintmax_t kLowSpaceBytes = 16 << 20;

// Locks the folder, and returns the descriptor that holds the lock. Returns -1
// if the folder is already locked, no longer exists, or belongs to another
// user.
int Lock(const fs::path &folder)
{
    const int fd =
        open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    struct stat opened, named;

    if (fd < 0)
        return -1;
    if (flock(fd, LOCK_EX | LOCK_NB) == 0 && fstat(fd, &opened) == 0 &&
        opened.st_uid == geteuid() && stat(folder.c_str(), &named) == 0 &&
        named.st_ino == opened.st_ino)
        return fd;
    close(fd);
    return -1;
}

// Removes stale workspaces. A workspace is stale if no process holds its lock.
void Sweep()
{
    const std::string prefix = Workspace::Prefix().filename();
    std::error_code ignored;

    for (fs::directory_iterator at(Workspace::Prefix().parent_path(), ignored),
         end;
         at != end; at.increment(ignored)) {
        const std::string name = at->path().filename();

        if (!name.starts_with(prefix))
            continue;
        const int fd = Lock(at->path());
        if (fd < 0)
            continue;
        fs::remove_all(at->path(), ignored);
        close(fd);
    }
}

} // namespace

fs::path Workspace::Prefix()
{
    std::error_code error;
    const fs::path folder = fs::temp_directory_path(error);

    if (error)
        throw InfraError("cannot use the temporary folder: " + error.message() +
                         "; set TMPDIR to an existing folder");
    return folder / "dynamo-cluster.";
}

std::string Workspace::LowSpaceAdvice()
{
    const fs::path folder = Prefix().parent_path();
    std::error_code error;

    if (fs::space(folder, error).available >= kLowSpaceBytes || error)
        return "";
    return "\nThe nodes keep their files in " + folder.string() +
           ", which is almost full. Free up 100 MB there, or set TMPDIR to "
           "another folder.";
}

Workspace::Workspace()
{
    Sweep();
    // Retry if another process's Sweep removes the folder before we can lock
    // it.
    for (int i = 0; i < kMaxAttempts && lock_ < 0; i++) {
        std::string name = Prefix().string() + "XXXXXX";

        if (mkdtemp(name.data()) == nullptr)
            throw InfraError(Format(
                "cannot create the folder {}: {}; set TMPDIR to another folder",
                name, std::strerror(errno)));
        path_ = name;
        lock_ = Lock(path_);
    }
    if (lock_ < 0)
        throw InfraError("cannot lock a temporary folder for the cluster");
    StartCleaner();
}

// Starts the helper process that removes the folder if this process dies.
// Errors are ignored, because the destructor and Sweep also remove the folder.
// The helper retries once, because a node that is being killed may still create
// a file.
void Workspace::StartCleaner()
{
    const char *const argv[] = {
        "sh", "-c", "read line; rm -rf \"$0\" || { sleep 1; rm -rf \"$0\"; }",
        path_.c_str(), nullptr};
    posix_spawn_file_actions_t actions;
    posix_spawnattr_t attributes;
    int fds[2];

    if (pipe2(fds, O_CLOEXEC) != 0)
        return;
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, fds[0], STDIN_FILENO);
    for (const int output : {STDOUT_FILENO, STDERR_FILENO})
        posix_spawn_file_actions_addopen(&actions, output, "/dev/null",
                                         O_WRONLY, 0);
    // Give the helper its own session, so that it survives Ctrl-C and signals
    // sent to our process group.
    posix_spawnattr_init(&attributes);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSID);
    if (posix_spawn(&cleaner_, "/bin/sh", &actions, &attributes,
                    const_cast<char *const *>(argv), environ) != 0)
        cleaner_ = -1;
    RegisterChild(cleaner_);
    posix_spawnattr_destroy(&attributes);
    posix_spawn_file_actions_destroy(&actions);
    close(fds[0]);
    cleaner_input_ = fds[1];
}

Workspace::~Workspace()
{
    std::error_code ignored;

    fs::remove_all(path_, ignored);
    close(lock_);
    if (cleaner_ > 0) {
        kill(cleaner_, SIGKILL);
        while (waitpid(cleaner_, nullptr, 0) < 0 && errno == EINTR)
            continue;
    }
    UnregisterChild(cleaner_);
    close(cleaner_input_);
}

} // namespace judge
