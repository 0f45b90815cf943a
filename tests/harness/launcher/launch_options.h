// launch_options.h: the command line of dynamo-cluster.
#pragma once

#include "harness/cluster/real_cluster.h"

#include <filesystem>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>

namespace judge
{

// A problem that the user can fix. The message names the fix, and has no final period.
struct UsageError : std::runtime_error {
    using std::runtime_error::runtime_error;
};

struct LaunchOptions {
    std::string command = "start"; // or "scenario", "break-nodes"
    // The values by the names of their options, such as "nodes" and "give-up-ms".
    std::map<std::string, std::string> values;
    std::map<std::string, std::string> hosts; // by lab, such as "lab3"
    std::vector<std::string> wrap;

    bool Has(const std::string &name) const;
    std::string Text(const std::string &name,
                     const std::string &otherwise = "") const;
    // Throws a UsageError unless the value is a number in this range.
    uint64_t Number(const std::string &name, uint64_t otherwise, uint64_t min,
                    uint64_t max) const;

    // Adds a setting from a scenario's `cluster` line. The command line takes precedence.
    void AddSetting(std::string name, const std::string &value);

    // The root of the project or package.
    std::filesystem::path Root() const;
};

// Prints the help text and exits if that is asked for. Throws a UsageError.
LaunchOptions ParseLaunchOptions(int argc, char **argv);

// The program that the nodes run. `preferred` is the default if its lab is available.
std::string ProgramOf(const LaunchOptions &options,
                      const std::string &preferred = "");

// The cluster that the options describe. Throws a UsageError.
RealSetup ClusterOf(const LaunchOptions &options);

// The `cluster` line of a scenario that recreates this cluster.
std::string ClusterLine(const RealSetup &setup);

// Makes the judge's code use the host of the program's lab (harness/base/options.h).
void UseHostOf(const LaunchOptions &options, const std::string &program);

// An option as the user types it: "NODES=5" after make, "--nodes 5" after dynamo-labs.
std::string Typed(const std::string &name, const std::string &value = "");

} // namespace judge
