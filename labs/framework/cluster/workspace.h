// workspace.h: a private temporary folder that is removed at the end of a run.
#pragma once

#include <filesystem>
#include <string>
#include <sys/types.h>

namespace judge
{

// The folder is created in the system's temporary folder and removed by the
// destructor. If the owning process dies first, a small helper process removes
// the folder. If the helper is killed too, the next Workspace sees that the
// folder is no longer locked and removes it.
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

    // Returns the prefix that the paths of all workspaces share.
    static std::filesystem::path Prefix();
    // Returns a line to append to an error message if the temporary folder is
    // almost full, and an empty string otherwise.
    static std::string LowSpaceAdvice();

  private:
    void StartCleaner();

    std::filesystem::path path_;
    int lock_ = -1;
    pid_t cleaner_ = -1;
    int cleaner_input_ = -1; // closing this pipe triggers the cleanup helper
};

} // namespace judge
