// launch_options.h: parses the command line of dynamo-cluster.
#pragma once

#include "cluster/real_cluster.h"

#include <filesystem>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>

namespace judge
{

// A problem that the user can fix. The message explains the fix, and does not
// end with a period.
struct UsageError : std::runtime_error {
    using std::runtime_error::runtime_error;
};

inline constexpr const char *kRingSettings[] = {"strategy", "tokens",
                                                "partitions", "weights"};

struct LaunchOptions {
    std::string command = "start"; // or another mode from commands.h
    // Option values by option name, such as "nodes" and "give-up-ms".
    std::map<std::string, std::string> values;
    // The path of each lab's host program, by lab name, such as "lab3".
    std::map<std::string, std::string> hosts;
    // The path of lab.toml for each lab in `hosts` that declares programs.
    std::map<std::string, std::string> lab_files;
    std::vector<std::string> wrap; // command prefix for real nodes
    // The judge's --wrap and --symbolizer options (judge/support/options.h).
    std::vector<std::string> host_wrap, symbolizer;

    bool Has(const std::string &name) const;
    std::string Text(const std::string &name,
                     const std::string &fallback = "") const;
    // Returns the option's value, or `fallback` if the option is not set.
    // Throws a UsageError unless the result is a number from `min` to `max`.
    uint64_t Number(const std::string &name, uint64_t fallback, uint64_t min,
                    uint64_t max) const;

    // Adds a setting from a scenario's `cluster` line. The command line takes
    // precedence.
    void AddSetting(std::string name, const std::string &value);

    // Returns the root folder of the project or package.
    std::filesystem::path Root() const;
    // Returns the maximum number of events on the page of a run that passes.
    uint64_t PageEvents() const;
    // Returns false if --monitors=0 disables the protocol monitors.
    bool IsMonitored() const;
};

// Parses the command line, and throws a UsageError if it is invalid. For
// --help, prints the help text and exits.
LaunchOptions ParseLaunchOptions(int argc, char **argv);

// Returns the program that the nodes should run. `preferred` is the default if
// its lab is available.
std::string ProgramOf(const LaunchOptions &options,
                      const std::string &preferred = "");

// Returns the cluster setup that the options describe. Throws a UsageError if
// they are invalid.
RealSetup ClusterOf(const LaunchOptions &options);

// Explains why the quorum sizes are invalid for a masking program. Returns an
// empty string if they are valid, or if the program is of another kind.
std::string MaskingSizeProblem(const RealSetup &setup);

// Sets the ring and the weights. All other settings must already be set.
void ConfigureRing(const LaunchOptions &options, RealSetup *setup);

// Returns the names and values of the ring's settings that differ from their
// defaults.
std::vector<std::pair<std::string, std::string>>
RingSettings(const RealSetup &setup);

// Returns a scenario `cluster` line that recreates this cluster.
std::string ClusterLine(const RealSetup &setup);

// Returns `prefix` followed by "N=3 R=2 W=2", or an empty string for a program
// with its own protocol.
std::string QuorumText(const RealSetup &setup, const std::string &prefix);

// Returns the path of dynamo-node, or an empty string if the program must run
// in a host. dynamo-node contains only the kit's reference programs.
std::string LinkedNodeOf(const LaunchOptions &options,
                         const std::string &program);

// Returns the lab that a program belongs to, such as "lab3", or an empty string
// if the program is unknown.
std::string LabOf(const std::string &program);

// Sets the judge's options (judge/support/options.h) to use the host program of
// the lab that `program` belongs to.
void UseHostOf(const LaunchOptions &options, const std::string &program);
// The same, given the name of the lab.
void UseHostOfLab(const LaunchOptions &options, const std::string &lab);

// Formats an option the way the user would type it: "NODES=5" for make, or
// "--nodes 5" for dynamo-labs.
std::string FormatOption(const std::string &name,
                         const std::string &value = "");

} // namespace judge
