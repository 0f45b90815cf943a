#include "runner/output/handout_link.h"

#include "judge/support/lab_file.h"
#include "judge/support/options.h"

#include <unistd.h>

namespace judge
{

std::string HandoutSection(const std::string &anchor)
{
    std::string path = TheLab().handout;

    if (path.size() > 3 && path.compare(path.size() - 3, 3, ".md") == 0)
        path.replace(path.size() - 3, 3, ".html");
    return path.empty() || anchor.empty() ? path : path + "#" + anchor;
}

std::string HandoutLink(const std::string &anchor)
{
    // A report in a results file is read later in the student's folder, so the
    // handout does not have to exist here.
    const bool is_read_here = TheOptions().results.empty();

    if (is_read_here && access(HandoutSection("").c_str(), R_OK) != 0)
        return "";
    return HandoutSection(anchor);
}

} // namespace judge
