// workspace.h: a folder of a run's own, which does not outlive it.
#pragma once

#include <filesystem>
#include <string>
#include <sys/types.h>

namespace judge
{

// Created in the system's temporary folder. A small helper process removes it as soon as the
// owner destroys it or dies. If the helper is killed too, the next Workspace removes it: the
// owner holds a lock on the folder, which the kernel releases when the owner dies.
class Workspace
{
  public:
    Workspace();
    ~Workspace();
    Workspace(const Workspace &) = delete;
    Workspace &operator=(const Workspace &) = delete;

    const std::filesystem::path &Path() const
    {
        return path_;
    }

    // What every such folder's name begins with.
    static std::filesystem::path Prefix();

  private:
    void StartCleaner();

    std::filesystem::path path_;
    int lock_ = -1;
    pid_t cleaner_ = -1;
    int cleaner_input_ = -1; // the helper waits for this pipe to close
};

} // namespace judge
