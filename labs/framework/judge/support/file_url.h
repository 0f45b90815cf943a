// file_url.h: links to local pages, for a browser that may not run on this
// Linux system. labs/course/file_url.py applies the same rules in Python.
#pragma once

#include <algorithm>
#include <cctype>
#include <climits>
#include <cstdlib>
#include <string>
#include <string_view>

#include <unistd.h>

namespace judge
{
namespace file_url
{

inline std::string Variable(const char *name)
{
    const char *const value = std::getenv(name);

    return value != nullptr ? value : "";
}

inline std::string PercentEncoded(const std::string &path)
{
    const char *const hex = "0123456789ABCDEF";
    std::string encoded;

    for (const unsigned char c : path)
        if ((c < 128 && std::isalnum(c)) ||
            std::string_view("/:$-._~").contains(c))
            encoded += c;
        else
            encoded += {'%', hex[c / 16], hex[c % 16]};
    return encoded;
}

inline std::string Resolved(const std::string &path)
{
    char buffer[PATH_MAX];

    return realpath(path.c_str(), buffer) != nullptr ? buffer : path;
}

// Returns the URL of a file of the development container's workspace on a Mac
// or on Windows, or an empty string if the file has none.
inline std::string LaptopUrl(const std::string &path)
{
    const std::string workspace = Variable("DYNAMO_WORKSPACE");
    std::string folder = Variable("DYNAMO_HOST_WORKSPACE");
    const bool is_drive = folder.size() > 2 &&
                          std::isalpha(static_cast<unsigned char>(folder[0])) &&
                          folder[1] == ':' &&
                          (folder[2] == '\\' || folder[2] == '/');

    if (is_drive || folder.starts_with(R"(\\wsl$\)") ||
        folder.starts_with(R"(\\wsl.localhost\)")) {
        std::ranges::replace(folder, '\\', '/');
        folder = is_drive ? "/" + folder : folder.substr(2);
    } else if (!folder.starts_with("/Users/") &&
               !folder.starts_with("/Volumes/")) {
        return "";
    }
    if (workspace.empty() || !path.starts_with(workspace + "/"))
        return "";
    folder.erase(folder.find_last_not_of('/') + 1);
    return "file://" + PercentEncoded(folder + path.substr(workspace.size()));
}

// Returns the path of a page, and how to open it with make serve.
inline std::string ServedPage(const std::string &path)
{
    char buffer[4096];
    const std::string root = getcwd(buffer, sizeof buffer) ? buffer : ".";

    if (path.starts_with(root + "/build/"))
        return path.substr(root.size() + 1) + " (to open it, run make serve)";
    return path + " (to open it, copy it to " + root +
           "/build/ and run make serve)";
}

} // namespace file_url

// Returns the URL of an absolute path for printing, or instructions if the
// user's browser cannot open the file. Under WSL, the browser runs on Windows,
// which sees Linux files on a network share. Symbolic links are resolved only
// for a browser on another system, because resolving a link to build/ would
// break the page's relative links.
inline std::string FileUrl(const std::string &path)
{
    const std::string distribution = file_url::Variable("WSL_DISTRO_NAME");

    if (!file_url::Variable("DYNAMO_CONTAINER").empty()) {
        const std::string url = file_url::LaptopUrl(file_url::Resolved(path));

        return url.empty() ? file_url::ServedPage(path) : url;
    }
    if (distribution.empty())
        return "file://" + file_url::PercentEncoded(path);
    return "file://wsl.localhost/" + distribution +
           file_url::PercentEncoded(file_url::Resolved(path));
}

} // namespace judge
