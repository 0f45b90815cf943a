#include "judge/support/regex.h"

#include <regex.h>

#include <stdexcept>

namespace judge
{

std::vector<std::string> Match(const std::string &text, const char *expression)
{
    regex_t compiled;

    if (regcomp(&compiled, expression, REG_EXTENDED) != 0)
        throw std::logic_error(std::string("invalid regular expression: ") +
                               expression);
    std::vector<regmatch_t> groups(compiled.re_nsub + 1);
    std::vector<std::string> found;

    if (regexec(&compiled, text.c_str(), groups.size(), groups.data(), 0) == 0)
        for (const regmatch_t &group : groups)
            found.push_back(
                group.rm_so < 0
                    ? ""
                    : text.substr(group.rm_so, group.rm_eo - group.rm_so));
    regfree(&compiled);
    return found;
}

} // namespace judge
