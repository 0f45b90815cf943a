// shop_main.cc: the program of `make shop`. It is linked with the store.
//
//     lab5-shop --shop=HOST --lab=FILE --out=FOLDER [--day=NAME] [--seed=N]
//               [--real=1] [--traces=0] [--store=TEXT] [--store-host=HOST]
//               [--without=MECHANISM]
//
// Prints a summary, and writes scorecard.json, shop.log and store.log to the
// folder. The exit status is 0 if the day was played, whether or not the goal
// is met.
//
// The linked store has no sanitizers. If it crashes or hangs, the program
// restarts itself and runs the store in --store-host, which reports the cause.
#include "base/version.h"
#include "cluster/hosted_node.h"
#include "judge/calls/host_pool.h"
#include "judge/support/lab_file.h"
#include "judge/support/options.h"
#include "judge/support/printable.h"
#include "runner/cpu_affinity.h"
#include "shop/play_day.h"
#include "shop/program/scorecard_json.h"

#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <map>
#include <unistd.h>

namespace judge
{
namespace
{

using ShopOptions = std::map<std::string, std::string>;

// The wall-clock limit for one second of the day, or for the work after it.
constexpr unsigned kStallSeconds = 30;

// The standard streams, before RedirectStoreOutput replaces them.
FILE *const console = stdout, *const errors = stderr;

ShopOptions ParseShopOptions(int argc, char **argv)
{
    ShopOptions options = {
        {"shop", ""},       {"lab", ""},       {"out", ""},     {"day", "full"},
        {"seed", "1"},      {"real", "0"},     {"traces", "1"}, {"store", ""},
        {"store-host", ""}, {"isolated", "0"}, {"without", ""}};

    for (int i = 1; i < argc; i++) {
        const std::string argument = argv[i];
        const size_t equals = argument.find('=');

        if (!argument.starts_with("--") || equals == std::string::npos ||
            !options.contains(argument.substr(2, equals - 2)))
            throw std::runtime_error("unknown option " + Quoted(argument) +
                                     "; run this program through make shop");
        options[argument.substr(2, equals - 2)] = argument.substr(equals + 1);
    }
    if (options["real"] != "0" && options["real"] != "1")
        throw std::runtime_error("REAL must be 0 or 1, not " +
                                 Quoted(options["real"]));
    return options;
}

SalesDay DayOf(const ShopOptions &options)
{
    const std::optional<uint64_t> seed = ReadNumber(options.at("seed"));

    if (!seed)
        throw std::runtime_error(
            "SEED must be a number such as 42 or 0x2a, not " +
            Quoted(options.at("seed")));
    const std::optional<SalesDay> day = PlanSalesDay(options.at("day"), *seed);

    if (!day)
        throw std::runtime_error(Format("there is no day {}; the days are {}",
                                        Quoted(options.at("day")),
                                        Listed(SalesDayNames())));
    return *day;
}

// Sets the judge's options, through which the harness finds the hosts.
void UseHosts(const ShopOptions &options)
{
    const bool is_isolated = options.at("isolated") == "1";

    ParseOptions({"--lab=" + options.at("lab"), "--peers=" + options.at("shop"),
                  "--host=" + options.at(is_isolated ? "store-host" : "shop")});
    LoadTheLab();
    if (is_isolated)
        SetCountedNodeFactory(MakeIsolatedNode);
}

std::vector<char *> restart_argv;

void RestartIsolated(int)
{
    constexpr char kText[] = "\nYour store crashed or hung. Repeating the day "
                             "with the sanitizers, which is slower.\n";

    (void)!write(STDERR_FILENO, kText, sizeof kText - 1);
    alarm(0);
    execv(restart_argv[0], restart_argv.data());
    _exit(1);
}

void RestartIfStoreFails(int argc, char **argv)
{
    static char isolated[] = "--isolated=1";
    static char stack[1 << 16]; // the store may have overflowed the main stack
    const stack_t alternate = {stack, 0, sizeof stack};
    struct sigaction action = {};

    restart_argv.assign(argv, argv + argc);
    restart_argv.insert(restart_argv.end(), {isolated, nullptr});
    action.sa_handler = RestartIsolated;
    action.sa_flags = SA_ONSTACK | SA_NODEFER;
    sigaltstack(&alternate, nullptr);
    for (const int signal : {SIGSEGV, SIGBUS, SIGABRT, SIGFPE, SIGILL, SIGALRM})
        sigaction(signal, &action, nullptr);
    alarm(kStallSeconds);
}

void WriteOutput(const std::filesystem::path &path, const std::string &text)
{
    std::filesystem::create_directories(path.parent_path());
    if (!(std::ofstream(path) << text << std::flush))
        Infra("cannot write " + path.string());
}

// The linked store may print something for each of its many events.
void RedirectStoreOutput(const std::filesystem::path &path)
{
    WriteOutput(path, "");
    FILE *const file = std::fopen(path.c_str(), "we");

    if (file == nullptr)
        Infra("cannot write " + path.string());
    stdout = stderr = file;
}

std::string LogOf(const DayRecord &record)
{
    std::string log;

    for (const ShopNote &note : record.notes)
        log += Format("{}, instance {}: {}\n", DayTime(note.at_us),
                      note.instance + 1, Printable(note.text));
    return log;
}

size_t MissesBeforeFirstFault(const DayRecord &record)
{
    const uint64_t fault_us = record.day.faults.at(0).begin_us;
    size_t missed = 0;

    for (size_t i = 0; i < record.replies.size(); i++)
        missed += record.IsMissed(i) &&
                  record.day.requests[i].due_us + SHOP_DEADLINE_MS * kUsPerMs <
                      fault_us;
    return missed;
}

// Compares a failed day on real processes with the same day in the simulator,
// whose timing does not depend on the machine.
bool IsMachineAtFault(const SalesDay &day, const DayRecord &real)
{
    if (real.HasStalled())
        return true;
    // Slowness cannot explain a lost item.
    if (!real.items.lost.requests.empty())
        return false;
    const DayRecord simulated = PlayDay(day, StoreMode::Simulated);

    return Scorecard(simulated).MeetsGoal() ||
           (real.collapsed_us && !simulated.collapsed_us) ||
           MissesBeforeFirstFault(real) > MissesBeforeFirstFault(simulated);
}

void PlayAndReport(int argc, char **argv)
{
    const ShopOptions options = ParseShopOptions(argc, argv);
    const std::filesystem::path out = options.at("out");
    const bool is_real = options.at("real") == "1";
    const bool is_watched = !is_real && !options.at("store-host").empty() &&
                            options.at("isolated") == "0";
    const bool shows_progress = isatty(STDERR_FILENO);

    UseHosts(options);
    SalesDay day = DayOf(options);

    day.ablation = AblationNamed(options.at("without"));
    RedirectStoreOutput(out / "store.log");
    if (is_watched)
        RestartIfStoreFails(argc, argv);
    if (!is_real)
        PinToOneCore();
    std::fprintf(console,
                 "Playing the %s day with seed %s: %zu requests in %u s, %s.\n",
                 day.name.c_str(), options.at("seed").c_str(),
                 day.requests.size(), unsigned(day.closing_us / 1000000),
                 is_real ? "on real processes" : "simulated");
    std::fflush(console);
    const DayRecord record = PlayDay(
        day, is_real ? StoreMode::Real : StoreMode::Simulated,
        [&](uint64_t now_us) {
            if (is_watched)
                alarm(kStallSeconds);
            if (shows_progress)
                std::fprintf(errors, "%u s\r", unsigned(now_us / 1000000));
        });
    const Scorecard card(record);

    alarm(0);
    if (shows_progress)
        std::fputs("     \r", errors);
    if (is_real && !card.MeetsGoal() && IsMachineAtFault(day, record))
        throw std::runtime_error(
            "this machine could not keep up with the real processes, so the "
            "day says nothing about your shop. Close other programs and try "
            "again, or omit REAL=1");
    std::fprintf(console, "\n%s", SummaryOf(record, card).c_str());
    std::fflush(console);
    WriteOutput(out / "shop.log", LogOf(record));
    const std::string json =
        ScorecardJson(record, card, options.at("store"),
                      options.at("traces") == "1" ? &day : nullptr);

    if (std::filesystem::exists(out / "scorecard.json"))
        std::filesystem::rename(out / "scorecard.json", out / "previous.json");
    WriteOutput(out / "scorecard.json", json);
    if (!record.notes.empty())
        std::fprintf(console, "\nYour shop's output is in %s.\n",
                     (out / "shop.log").c_str());
}

} // namespace
} // namespace judge

int main(int argc, char **argv)
{
    int status = 1;

    handle_version_option(argc, argv);
    judge::RunIfHostedNode(argc, argv);
    std::signal(SIGPIPE, SIG_IGN);
    try {
        judge::PlayAndReport(argc, argv);
        status = 0;
    } catch (const judge::Violation &violation) {
        std::fputs("\nThe day was stopped.\n", judge::errors);
        if (!violation.expected.empty())
            std::fprintf(judge::errors, "  Rule  %s\n",
                         judge::Printable(violation.expected).c_str());
        std::fprintf(judge::errors, "  Seen  %s\n",
                     judge::Printable(violation.seen).c_str());
    } catch (const std::exception &error) {
        std::fprintf(judge::errors, "shop: %s.\n", error.what());
    }
    judge::StopAllProcesses();
    return status;
}
