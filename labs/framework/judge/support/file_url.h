// file_url.h: links to local pages.
#pragma once

#include <cstdlib>
#include <string>

namespace judge
{

// Returns the URL of an absolute path. Under WSL, the browser runs on Windows,
// which sees Linux files on a network share.
inline std::string FileUrl(const std::string &path)
{
    const char *const distribution = std::getenv("WSL_DISTRO_NAME");

    if (distribution == nullptr || *distribution == '\0')
        return "file://" + path;
    return std::string("file://wsl.localhost/") + distribution + path;
}

} // namespace judge
