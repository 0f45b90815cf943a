#include "judge/support/options.h"

#include "judge/support/format.h"

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <random>

namespace judge
{
namespace
{

Options options;

constexpr char kOptionsHelp[] = R"(
Selecting tests and cases:
  --gtest_filter=PATTERN   run only the matching tests
  --gtest_list_tests       list the tests instead of running them
  --seed=N                 draw random cases from this seed
  --standard-cases         run the cases that are graded, even with --seed
  --case=N                 run only this case
  --cases=N                run this many cases of each test
  --nemesis=FILE           inject the faults in this script
  --peers=HOST             run every second simulated node in this host
  --unmonitored=NAME       disable a protocol monitor (repeatable)
  --direct=EXPLORER        try more cases in this explorer
  --jobs=N                 run the tests in N worker processes

Output:
  --gtest_output=xml:FILE  write a JUnit report (or json:FILE)
  --results=FILE           append each verdict as a line of JSON
  --steps=FOLDER           save failures here (default: build/failures)
  --trace=FILE             with --case, write the run's trace
  --source=FOLDER          show this as SRC= in printed commands
  --shrink-s=SECONDS       limit the time for shrinking a failure (default: 5)
  --verdicts-only          do not shrink or replay failures
  --changes                print only failures and results that changed
  --quiet                  print nothing

Used by the grader:
  --wrap=WORD              prefix the host's command with this word (repeatable)
  --symbolizer=WORD        one word of the symbolizer's command (repeatable)
  --race=FILE              read the secret seed of races from this file
  --classify-minor-errors  after a minor error, check whether the rest passes
  --all-traces             add the traces of simulated failures to --results

Used between the judge's own processes:
  --explore, --first=N, --ignore-minor-errors

The exit status is 0 if the tests passed, 1 if a test failed, 2 if a test could
not be run, and 3 if the judge itself failed or an option is invalid.
)";

[[noreturn]] void ExitWithUsageError(const std::string &message)
{
    std::fprintf(stderr, "judge: %s\n", message.c_str());
    std::exit(3);
}

uint64_t NumberFromOption(const std::string &flag, const std::string &text)
{
    const auto value = ReadNumber(text);

    if (!value)
        ExitWithUsageError(Format(
            "{} expects a number such as 42 or 0x2a, not '{}'", flag, text));
    return *value;
}

uint64_t NumberFromFile(const std::string &flag, const std::string &path)
{
    std::ifstream file(path);
    std::string text;

    if (!(file >> text))
        ExitWithUsageError(Format(
            "{} expects a readable file that contains a number, not '{}'", flag,
            path));
    return NumberFromOption(flag, text);
}

} // namespace

const Options &TheOptions()
{
    return options;
}

void PrintUsage(const char *program)
{
    std::printf("\nUsage: %s --lab=LAB_TOML --host=HOST [OPTION...]\n\n"
                "Runs a lab's tests against HOST, the executable that contains "
                "the code under\ntest. `make test-labN` builds the host and "
                "runs this program.\n%s",
                program, kOptionsHelp);
}

std::optional<uint64_t> ReadNumber(const std::string &text)
{
    char *end = nullptr;

    errno = 0;
    const uint64_t value = std::strtoull(text.c_str(), &end, 0);
    if (text.empty() || text[0] < '0' || text[0] > '9' || *end != '\0' ||
        errno != 0)
        return std::nullopt;
    return value;
}

void ParseOptions(int *argc, char **argv)
{
    int kept = 1;

    for (int i = 1; i < *argc; i++) {
        const std::string argument = argv[i];
        const size_t equals = argument.find('=');
        const std::string flag = argument.substr(0, equals);
        const std::string value =
            equals == std::string::npos ? "" : argument.substr(equals + 1);

        if (flag == "--host")
            options.host = value;
        else if (flag == "--wrap")
            options.wrap.push_back(value);
        else if (flag == "--symbolizer")
            options.symbolizer.push_back(value);
        else if (flag == "--lab")
            options.lab = value;
        else if (flag == "--results")
            options.results = value;
        else if (flag == "--steps")
            options.steps = value;
        else if (flag == "--source")
            options.source = value;
        else if (flag == "--seed") {
            options.seed = NumberFromOption(flag, value);
            options.seed_given = true;
        } else if (flag == "--race")
            options.race = NumberFromFile(flag, value);
        else if (flag == "--case")
            options.only_case = NumberFromOption(flag, value);
        else if (flag == "--direct")
            options.direct = value;
        else if (flag == "--peers")
            options.peers = value;
        else if (flag == "--trace")
            options.trace = value;
        else if (flag == "--nemesis")
            options.nemesis = value;
        else if (flag == "--unmonitored")
            options.unmonitored.insert(value);
        else if (flag == "--explore")
            options.explore = true;
        else if (flag == "--first")
            options.first = NumberFromOption(flag, value);
        else if (flag == "--cases")
            options.cases = NumberFromOption(flag, value);
        else if (flag == "--shrink-s")
            options.shrink_s = NumberFromOption(flag, value);
        else if (flag == "--jobs")
            options.jobs = NumberFromOption(flag, value);
        else if (flag == "--standard-cases")
            options.standard_cases = true;
        else if (flag == "--classify-minor-errors")
            options.classify_minor_errors = true;
        else if (flag == "--all-traces")
            options.all_traces = true;
        else if (flag == "--ignore-minor-errors")
            options.ignore_minor_errors = true;
        else if (flag == "--verdicts-only")
            options.verdicts_only = true;
        else if (flag == "--changes")
            options.changes = true;
        else if (flag == "--quiet")
            options.quiet = true;
        else
            argv[kept++] = argv[i];
    }
    for (int i = 1; i < kept; i++)
        if (std::strncmp(argv[i], "--gtest_", 8) != 0)
            ExitWithUsageError(std::string("unknown option '") + argv[i] + "'");
    *argc = kept;
    argv[kept] = nullptr;
    if (!options.seed_given) {
        std::random_device device;
        options.seed = (uint64_t{device()} << 32 | device()) & 0xffffffffffff;
        // A fault script is for experiments, which should vary.
        options.standard_cases |= options.nemesis.empty();
    }
    if (options.symbolizer.empty())
        options.symbolizer = {"addr2line", "-f", "-p", "-e", options.host};
}

void ParseOptions(std::vector<std::string> arguments)
{
    std::vector<char *> argv = {nullptr}; // the program's name is not used

    for (std::string &argument : arguments)
        argv.push_back(argument.data());
    int argc = static_cast<int>(argv.size());
    argv.push_back(nullptr);
    ParseOptions(&argc, argv.data());
}

} // namespace judge
