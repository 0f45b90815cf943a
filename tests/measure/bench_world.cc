// bench_world.cc: measures the simulator's throughput in events per second.
//
//     bench_world --lab=labs/lab2-quorum/lab.toml --host=HOST [--seed=N]
//
// The workload runs the register on 5 nodes (N=3, R=W=2). Four clients send
// equal numbers of puts and gets for 8 keys to random nodes, over a network
// that drops, duplicates and delays a few messages. An event is one call to a
// handler or to open.
//
// When linked with isolated nodes, the benchmark includes the cost of the pipes
// to the host processes. When linked with direct nodes, the simulator and the
// student's code run in one process.
#include "judge/api/graded_test.h"
#include "judge/calls/host_pool.h"
#include "judge/support/options.h"
#include "runner/cpu_affinity.h"
#include "simulator/world.h"
#include "trace/reader.h"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <map>
#include <sys/resource.h>

namespace
{

using namespace judge;

constexpr double kSeconds = 2; // duration of each measurement
constexpr int kMeasurements = 5;

// Runs the workload once.
void RunWorld(Trial &t)
{
    Setup setup;

    setup.program = "register";
    setup.nodes = 5;
    setup.faults.loss = setup.faults.copy = setup.faults.late = 5;
    setup.faults.jitter_us = 500;
    World world(t, setup);
    for (int client = 0; client < 4; client++) {
        std::vector<ClientOperation> operations;

        for (int i = 0; i < 50; i++) {
            const bool is_put = t.Choose(2) == 1;
            const std::string key = Format("key{}", t.Choose(8));
            const auto node = static_cast<uint32_t>(t.Choose(5));

            operations.push_back(
                {is_put, key, ValueName(uint64_t(client * 50 + i)), node, 0});
        }
        world.Client(std::move(operations));
    }
    world.Run();
    world.Close();
}

uint64_t EventsOf(uint64_t seed)
{
    Trial t(nullptr, Choices(seed));

    RunWorld(t);
    return t.Events();
}

double CpuSeconds()
{
    rusage own, children;

    getrusage(RUSAGE_SELF, &own);
    getrusage(RUSAGE_CHILDREN, &children);
    const auto to_seconds = [](const timeval &time) {
        return double(time.tv_sec) + double(time.tv_usec) / 1e6;
    };
    return to_seconds(own.ru_utime) + to_seconds(own.ru_stime) +
           to_seconds(children.ru_utime) + to_seconds(children.ru_stime);
}

// Returns the percentage of each kind of event in the trace of one run.
std::string Mix(uint64_t seed)
{
    static const std::map<std::string, const char *> kinds = {
        {"recv", "messages"}, {"fire", "timers"}, {"request", "requests"}};
    std::map<std::string, int> count;
    Trial t(nullptr, Choices(seed));
    double total = 0;
    std::string text;

    t.Trace("");
    RunWorld(t);
    for (const TraceEvent &event : ReadTrace(t.TheTrace()).events)
        if (const auto kind = kinds.find(event.kind); kind != kinds.end())
            count[kind->second]++;
    for (const auto &[name, number] : count)
        total += number;
    for (const auto &[name, number] : count)
        text += Format("{}{} % {}", text.empty() ? "" : ", ",
                       int(100 * number / total + 0.5), name);
    return text;
}

} // namespace

int main(int argc, char **argv)
{
    using Clock = std::chrono::steady_clock;
    std::vector<double> rates;
    uint64_t seed = 1, total = 0;

    judge::ParseOptions(&argc, argv);
    judge::PinToOneCore();
    std::printf("%s: %s\n", NodeKind(), Mix(seed).c_str());
    const double cpu = CpuSeconds();
    for (int measure = 0; measure < kMeasurements; measure++) {
        const auto start = Clock::now();
        double seconds = 0;
        uint64_t events = 0;

        while (seconds < kSeconds) {
            events += EventsOf(seed++);
            seconds =
                std::chrono::duration<double>(Clock::now() - start).count();
        }
        rates.push_back(double(events) / seconds);
        total += events;
    }
    judge::StopIdleHosts();
    std::ranges::sort(rates);
    std::printf("%s: %.0f events/s (median of %d runs of %.0f s, range %.0f to "
                "%.0f), %.1f us of CPU time per event\n",
                NodeKind(), rates[kMeasurements / 2], kMeasurements, kSeconds,
                rates.front(), rates.back(),
                (CpuSeconds() - cpu) * 1e6 / double(total));
    return 0;
}
