#include "launcher/launch_options.h"

#include "consistency/history.h"
#include "judge/support/lab_file.h"
#include "judge/support/options.h"
#include "scenario/fault_script.h"
#include "scenario/line_reader.h"

extern "C" {
#include "runtime/config_limits.h"
}

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <getopt.h>
#include <numeric>
#include <set>
#include <sstream>

namespace judge
{
namespace
{

constexpr uint32_t kMaxClusterNodes = 99, kGossipMs = 1000;
constexpr uint32_t kPageEvents = 50'000; // about 12 MB of HTML
// The maximum number of partitions in a node's status (node_status.c).
constexpr uint32_t kMaxListedPartitions = 1024;

const char kHelp[] =
    R"(Runs a cluster on this machine that any Redis client can connect to.
When run on a terminal, it also opens an interactive prompt. If commands are
piped in, it runs them and exits.

  --nodes COUNT    number of nodes (default: 5)
  --program NAME   ring, register, masking, vclock, dvv or dynamo
  -n COUNT         replicas per key (default: 3, or all nodes if fewer)
  -r COUNT         replies that a get waits for (default: majority of replicas)
  -w COUNT         replies that a put waits for (default: majority of replicas)
  -f COUNT         Byzantine replicas to tolerate (masking only; default: 0)
  --first COUNT    number of initial members; lets nodes join and leave
                   (dynamo only)
  --strategy 1|2|3 partitioning strategy (default: 1)
  --tokens T       virtual nodes per node, for strategies 1 and 2 (default: 8)
  --partitions Q   number of partitions, for strategies 2 and 3 (default: 64)
  --weights LIST   the weight of each node, such as 2,1,1,1,1 (default: all 1)
  --port PORT      Redis port of node 1; the other nodes use the following
                   ports (default: 7001)
  --data FOLDER    folder for the nodes' stores
  --simulated 1    open the prompt on a simulated cluster, without Redis ports
  --events COUNT   maximum number of events on the page of a session without
                   failures (default: 50000)
  --again-after S  seconds to wait before restarting a node that has exited,
                   when not run on a terminal (default: 2)
)";

// Returns the names of the options that a scenario's `cluster` line can also
// set.
std::vector<std::string> SettingNames()
{
    std::vector<std::string> names = {"program", "nodes"};

    names.insert(names.end(), std::begin(kRingSettings),
                 std::end(kRingSettings));
#define CONFIG_VALUE(name, least, most, usual, text) names.push_back(#name);
#include "dynamo/config.def"
    for (std::string &name : names)
        std::ranges::replace(name, '_', '-');
    return names;
}

bool IsInstalled()
{
    return std::getenv("DYNAMO_LABS_CALLER") != nullptr;
}

void Store(LaunchOptions *options, const std::string &name,
           const std::string &value)
{
    const size_t equals = value.find('=');

    if (name == "host")
        options->hosts[value.substr(0, equals)] = value.substr(equals + 1);
    else if (name == "wrap")
        options->wrap.push_back(value);
    else if (name == "host-wrap")
        options->host_wrap.push_back(value);
    else if (name == "symbolizer")
        options->symbolizer.push_back(value);
    else
        options->values[name] = value;
}

// Returns the path of a lab's lab.toml, or "" if there is none. The lab's
// folder is a sibling of the folder that contains the --lab file, and its name
// starts with the lab's ID.
std::string FindLabFile(const LaunchOptions &options, const std::string &id)
{
    namespace fs = std::filesystem;
    const fs::path labs =
        fs::path(options.Text("lab")).parent_path().parent_path();
    std::error_code ignored;

    for (const auto &entry : fs::directory_iterator(labs, ignored))
        if (entry.path().filename().string().starts_with(id + "-") &&
            fs::exists(entry.path() / "lab.toml", ignored))
            return entry.path() / "lab.toml";
    return "";
}

// Loads the declarations of every lab that has a host program. A lab that
// cannot be loaded is skipped, so that the others still run.
void DeclareLabs(LaunchOptions *options)
{
    const auto hosts = options->hosts;

    for (const auto &[id, host] : hosts) {
        const std::string file = FindLabFile(*options, id);

        if (file.empty())
            continue;
        try {
            const LabFile lab = LoadLab(file);

            Declare(lab);
            if (!lab.programs.empty())
                options->lab_files[id] = file;
        } catch (const std::runtime_error &error) {
            std::fprintf(stderr, "Skipping %s: %s.\n", id.c_str(),
                         error.what());
            options->hosts.erase(id);
        }
    }
}

uint32_t ConfigValue(const LaunchOptions &options, std::string name,
                     uint32_t fallback, uint32_t min, uint32_t max)
{
    std::ranges::replace(name, '_', '-');
    return static_cast<uint32_t>(
        options.Number(name, std::min(fallback, max), min, max));
}

// Returns an empty list if all weights are 1.
std::vector<uint32_t> WeightsOf(const LaunchOptions &options, uint32_t nodes)
{
    std::istringstream list(options.Text("weights") + ",");
    std::vector<uint32_t> weights;
    bool valid = true;

    if (!options.Has("weights"))
        return {};
    for (std::string word; std::getline(list, word, ',');) {
        const uint64_t weight = ReadNumber(word).value_or(0);

        valid = valid && weight >= 1 && weight <= RING_WEIGHT_MAX;
        weights.push_back(uint32_t(weight));
    }
    if (!valid || weights.size() != nodes)
        throw UsageError(Format("{} must list a number from 1 to {} for each "
                                "of the {} nodes, separated by commas, not {}",
                                FormatOption("weights"), RING_WEIGHT_MAX, nodes,
                                QuoteWord(options.Text("weights"))));
    if (weights == std::vector<uint32_t>(nodes, 1))
        return {};
    return weights;
}

void CheckLimits(const RealSetup &setup, const std::vector<uint32_t> &weights)
{
    config settings = {};
    char why[CONFIG_WHY_SIZE];

    settings.member_count = weights.size();
    settings.weights = weights.data();
    settings.ring = setup.ring;
#define CONFIG_VALUE(name, least, most, usual, text) settings.name = setup.name;
#include "dynamo/config.def"
    if (config_ring_is_invalid(&settings, why, sizeof why))
        throw UsageError(why);
    // On the core track, a program need not reject these sizes.
    if (const std::string problem = MaskingSizeProblem(setup); !problem.empty())
        std::fprintf(stderr, "warning: %s\n", problem.c_str());
}

} // namespace

std::string MaskingSizeProblem(const RealSetup &setup)
{
    config settings = {};
    char why[CONFIG_WHY_SIZE];

#define CONFIG_VALUE(name, least, most, usual, text) settings.name = setup.name;
#include "dynamo/config.def"
    return FactsOf(setup.program).masks_faults &&
                   config_masking_is_invalid(&settings, why, sizeof why)
               ? why
               : "";
}

void ConfigureRing(const LaunchOptions &options, RealSetup *setup)
{
    ring_config &ring = setup->ring;
    const bool gossips = setup->HasHints() && setup->gossip_ms > 0;

    for (const char *name : kRingSettings)
        if (options.Has(name) && Speaks(setup->program, PROTOCOL_PING))
            throw UsageError("the warm-up has no ring; omit " +
                             FormatOption(name));
    ring.strategy = ring_strategy(options.Number("strategy", 1, 1, 3));
    const bool has_tokens = ring.strategy != RING_PARTITIONS;

    if (options.Has("tokens") && !has_tokens)
        throw UsageError("strategy 3 has no tokens; omit " +
                         FormatOption("tokens"));
    if (options.Has("partitions") && ring.strategy == RING_TOKENS)
        throw UsageError(Format("strategy 1 has no partitions; add {} or {}",
                                FormatOption("strategy", "2"),
                                FormatOption("strategy", "3")));
    ring.tokens =
        ConfigValue(options, "tokens", ring.tokens, 1, RING_TOKENS_MAX);
    ring.partitions = ConfigValue(options, "partitions", ring.partitions, 1,
                                  gossips && !has_tokens ? kMaxListedPartitions
                                                         : RING_TOKENS_MAX);
    setup->weights = WeightsOf(options, setup->nodes);
    if (!setup->weights.empty() && setup->gossip_ms > 0)
        throw UsageError(
            FormatOption("weights") +
            " requires a fixed membership, because gossip gives "
            "the initial members weight 1; omit it or " +
            (options.Has("first") ? FormatOption("first") : "gossip_ms"));
    std::vector<uint32_t> weights = setup->weights;

    weights.resize(setup->nodes, 1);
    const uint64_t total = std::accumulate(weights.begin(), weights.end(), 0u);

    if (has_tokens && total * ring.tokens > RING_TOKENS_MAX)
        throw UsageError(Format(
            "the ring would have more than {} tokens; reduce {} or {}",
            RING_TOKENS_MAX, FormatOption("tokens"), FormatOption("weights")));
    CheckLimits(*setup, weights);
}

std::string FormatOption(const std::string &name, const std::string &value)
{
    std::string option = name;

    if (IsInstalled())
        option = (name.size() == 1 ? "-" : "--") + name;
    else if (name == "f")
        option = "BYZANTINE"; // the Makefile uses F for a folder
    else
        for (char &c : option)
            c = static_cast<char>(std::toupper(c));
    return value.empty() ? option
                         : option + (IsInstalled() ? " " : "=") + value;
}

bool LaunchOptions::Has(const std::string &name) const
{
    return values.contains(name);
}

std::string LaunchOptions::Text(const std::string &name,
                                const std::string &fallback) const
{
    return Has(name) ? values.at(name) : fallback;
}

uint64_t LaunchOptions::Number(const std::string &name, uint64_t fallback,
                               uint64_t min, uint64_t max) const
{
    const auto number = Has(name) ? ReadNumber(Text(name)) : fallback;

    if (!number || *number < min || *number > max)
        throw UsageError(Format("{} must be between {} and {}, not {}",
                                FormatOption(name), min, max,
                                QuoteWord(Text(name))));
    return *number;
}

void LaunchOptions::AddSetting(std::string name, const std::string &value)
{
    const std::vector<std::string> known = SettingNames();

    for (char &c : name)
        c = c == '_' ? '-' : static_cast<char>(std::tolower(c));
    if (!std::ranges::contains(known, name))
        throw UsageError(
            QuoteWord(name) +
            " is not a setting; the 'cluster' line accepts program, nodes, "
            "strategy, tokens, partitions, weights, and the settings in "
            "labs/include/dynamo/config.def");
    values.emplace(name, value);
}

std::filesystem::path LaunchOptions::Root() const
{
    return Text("root", ".");
}

uint64_t LaunchOptions::PageEvents() const
{
    // A recorded run is replayed in gdb, by the event numbers on its page.
    return Number("events", Has("record") ? UINT32_MAX : kPageEvents, 1,
                  UINT32_MAX);
}

bool LaunchOptions::IsMonitored() const
{
    return Number("monitors", 1, 0, 1) == 1;
}

LaunchOptions ParseLaunchOptions(int argc, char **argv)
{
    std::vector<std::string> names = SettingNames();
    const std::set<std::string> commands = {
        "scenario",   "break-nodes", "query-calls",   "query-scenario",
        "query-shop", "session",     "test-scenarios"};
    std::vector<option> known;
    LaunchOptions options;
    int found, index = 0;

    names.insert(names.end(),
                 {"port", "data", "again-after", "scenario", "real", "seed",
                  "cycles", "minutes", "trace", "simulated", "events"});
    // The Makefile and the check-off sheets supply these options.
    names.insert(names.end(),
                 {"node", "host", "lab", "root", "out", "wrap", "parent",
                  "record", "source", "host-wrap", "symbolizer", "key",
                  "rebuild", "monitors", "debug-lab"});
    for (const std::string &name : names)
        known.push_back({name.c_str(), required_argument, nullptr, 0});
    known.push_back({"help", no_argument, nullptr, 'h'});
    known.push_back({});
    opterr = 0;
    while ((found = getopt_long(argc, argv, "hn:r:w:f:", known.data(),
                                &index)) != -1) {
        if (found == 'h') {
            std::printf("usage: %s [OPTION]...\n\n%s",
                        IsInstalled() ? "dynamo-labs cluster" : argv[0], kHelp);
            std::exit(0);
        }
        if (found == '?')
            throw UsageError(
                QuoteWord(argv[optind - 1]) +
                " is not a valid option, or is missing its value; see --help");
        if (found == 0)
            Store(&options, names[size_t(index)], optarg);
        else
            Store(&options, {static_cast<char>(found)},
                  optarg + (optarg[0] == '=' ? 1 : 0));
    }
    if (optind < argc && commands.contains(argv[optind]))
        options.command = argv[optind++];
    if (optind < argc)
        throw UsageError(QuoteWord(argv[optind]) +
                         " is not a valid option; see --help");
    DeclareLabs(&options);
    return options;
}

std::string ProgramOf(const LaunchOptions &options,
                      const std::string &preferred)
{
    std::string wanted = options.Text("program");
    std::vector<std::string> available;

    for (size_t i = 0; const program_facts *program = program_at(i); i++)
        if (options.hosts.contains(program->lab) ||
            (!LinkedNodeOf(options, program->name).empty() &&
             program->protocol != PROTOCOL_PING))
            available.push_back(program->name);
    if (available.empty() && !options.hosts.empty())
        throw UsageError(options.hosts.begin()->first +
                         " has no program to run; its lab.toml needs a "
                         "[[program]] table");
    if (available.empty())
        throw UsageError("there is no complete lab to run; check that SRC "
                         "contains all the files of a lab");
    const auto has = [&](const std::string &name) {
        return std::ranges::contains(available, name);
    };

    if (Speaks(wanted, PROTOCOL_PING) && !has(wanted))
        throw UsageError(
            "to run lab 2's warm-up, add PROGRAM=ping to the make command");
    if (wanted.empty())
        return has(preferred)                            ? preferred
               : options.hosts.size() != 1 && has("dvv") ? "dvv"
                                                         : available.front();
    if (!LabOf(wanted).empty())
        wanted = FactsOf(wanted).name; // resolves an alias
    if (!has(wanted))
        throw UsageError("there is no program " + QuoteWord(wanted) +
                         "; the available programs are " + Listed(available));
    return wanted;
}

RealSetup ClusterOf(const LaunchOptions &options)
{
    RealSetup setup;

    setup.program = ProgramOf(options);
    setup.node = LinkedNodeOf(options, setup.program);
    setup.wrap = options.wrap;
    const uint32_t member_count = setup.nodes =
        ConfigValue(options, "nodes", 5, 1, kMaxClusterNodes);

    if (options.Has("first") && !setup.HasHints())
        throw UsageError(Format("{} requires {}, because the other programs "
                                "have a fixed membership",
                                FormatOption("first"),
                                FormatOption("program", "dynamo")));
    if (Speaks(setup.program, PROTOCOL_RING) && options.Text("n", "1") != "1")
        throw UsageError("lab 1's store does not replicate, so " +
                         FormatOption("n") + " must be 1");
    LaunchOptions completed = options;
    if (Speaks(setup.program, PROTOCOL_RING))
        completed.values["n"] = "1";
    if (options.Has("first"))
        completed.AddSetting("gossip-ms", std::to_string(kGossipMs));
#define CONFIG_VALUE(name, least, most, usual, text)                           \
    [[maybe_unused]] const uint32_t name = setup.name =                        \
        ConfigValue(completed, #name, usual, least, most);
#include "dynamo/config.def"
    if (options.Has("first") && first < n)
        throw UsageError(Format("{} must be between {} ({}) and {} ({})",
                                FormatOption("first"), FormatOption("n"), n,
                                FormatOption("nodes"), member_count));
    ConfigureRing(options, &setup);
    return setup;
}

std::vector<std::pair<std::string, std::string>>
RingSettings(const RealSetup &setup)
{
    const ring_config &ring = setup.ring, defaults = RealSetup().ring;
    std::vector<std::pair<std::string, std::string>> settings;

    if (ring.strategy != defaults.strategy)
        settings.emplace_back("strategy", std::to_string(ring.strategy));
    if (ring.tokens != defaults.tokens)
        settings.emplace_back("tokens", std::to_string(ring.tokens));
    if (ring.partitions != defaults.partitions)
        settings.emplace_back("partitions", std::to_string(ring.partitions));
    if (!setup.weights.empty())
        settings.emplace_back("weights", CommaSeparated(setup.weights));
    return settings;
}

std::string ClusterLine(const RealSetup &setup)
{
    const ConfigValues defaults;
    const bool has_quorums = !Speaks(setup.program, PROTOCOL_OWN);
    const std::set<std::string> quorums = {"n", "r", "w"};
    std::string line =
        Format("cluster program {} nodes {}", setup.program, setup.nodes);

#define CONFIG_VALUE(name, least, most, usual, text)                           \
    if (quorums.contains(#name) ? has_quorums : setup.name != defaults.name)   \
        line += " " #name " " + std::to_string(setup.name);
#include "dynamo/config.def"
    for (const auto &[name, value] : RingSettings(setup))
        line += Format(" {} {}", name, value);
    return line;
}

std::string QuorumText(const RealSetup &setup, const std::string &prefix)
{
    if (Speaks(setup.program, PROTOCOL_OWN))
        return "";
    return Format("{}N={} R={} W={}", prefix, setup.n, setup.r, setup.w);
}

std::string LabOf(const std::string &program)
{
    return FactsOf(program).lab;
}

std::string LinkedNodeOf(const LaunchOptions &options,
                         const std::string &program)
{
    return FactsOf(program).is_declared ? "" : options.Text("node");
}

void UseHostOf(const LaunchOptions &options, const std::string &program)
{
    UseHostOfLab(options, LabOf(program));
}

void UseHostOfLab(const LaunchOptions &options, const std::string &lab)
{
    if (!options.hosts.contains(lab))
        throw UsageError("the host program for " + lab +
                         " is missing; run this command through make");
    const auto file = options.lab_files.find(lab);
    std::vector<std::string> words = {
        "--host=" + options.hosts.at(lab),
        "--lab=" + (file != options.lab_files.end() ? file->second
                                                    : options.Text("lab"))};

    for (const std::string &word : options.host_wrap)
        words.push_back("--wrap=" + word);
    for (const std::string &word : options.symbolizer)
        words.push_back("--symbolizer=" + word);
    ParseOptions(words);
    LoadTheLab();
}

} // namespace judge
