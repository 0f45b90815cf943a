#include "simulator/figures.h"

#include "base/version.h"
#include "judge/support/options.h"
#include "judge/support/violation.h"
#include "simulator/monitors/monitor_list.h"

#include <algorithm>
#include <cstdio>
#include <cstdlib>

namespace judge
{
namespace
{

[[noreturn]] void Usage(const std::string &program,
                        const std::vector<NumberFlag> &flags,
                        const std::string &more)
{
    std::string text = "usage: " + program;

    for (const NumberFlag &flag : flags)
        text += Format(" [--{}={}]", flag.name,
                       flag.max == UINT64_MAX
                           ? "K"
                           : Format("{}..{}", flag.min, flag.max));
    if (!more.empty())
        text += Format("\n       {} {}", program, more);
    std::fprintf(stderr, "%s\n", text.c_str());
    std::exit(2);
}

} // namespace

void ReadFlags(int argc, char **argv, const std::vector<NumberFlag> &flags,
               const std::string &more)
{
    const std::string path = argv[0];
    const std::string program = path.substr(path.rfind('/') + 1);

    handle_version_option(argc, argv);
    for (int i = 1; i < argc; i++) {
        const std::string argument = argv[i];
        const size_t equals = std::min(argument.find('='), argument.size());
        const auto flag =
            std::ranges::find_if(flags, [&](const NumberFlag &one) {
                return "--" + one.name == argument.substr(0, equals);
            });
        const auto number = equals == argument.size()
                                ? std::nullopt
                                : ReadNumber(argument.substr(equals + 1));

        if (flag == flags.end() || !number || *number < flag->min ||
            *number > flag->max)
            Usage(program, flags, more);
        *flag->value = *number;
    }
}

void ShowProgress(const std::string &what)
{
    std::fprintf(stderr, "\r%-60s", what.c_str());
}

void ClearProgress()
{
    std::fprintf(stderr, "\r%60s\r", "");
}

void StopFigures(const std::string &sentence)
{
    ClearProgress();
    std::fprintf(stderr, "figures: %s\n", sentence.c_str());
    std::exit(1);
}

int PrintFigures(const std::function<std::string()> &measure,
                 const std::string &code, const std::string &command)
{
    DisableMonitors();
    try {
        std::printf("%s", measure().c_str());
    } catch (const Violation &violation) {
        StopFigures(Format("{} fails: {}. {} gives more details.", code,
                           violation.seen, command));
    } catch (const std::exception &error) {
        StopFigures(std::string(error.what()) + ".");
    }
    return std::ferror(stdout) != 0 || std::fflush(stdout) != 0;
}

} // namespace judge
