// real_trace_test.cc: tests the traces that real nodes write.
#include "cluster/real_cluster.h"
#include "kit/runtime/cluster_options.h"
#include "trace/reader.h"

#include <gtest/gtest.h>
#include <map>
#include <set>

namespace judge
{
namespace
{

size_t CountKind(const Trace &trace, const std::string &kind)
{
    size_t count = 0;

    for (const TraceEvent &event : trace.events)
        count += event.kind == kind ? 1 : 0;
    return count;
}

TEST(RealTrace, RecordsEventsInTheSharedFormat)
{
    RealSetup setup = ClusterSetup();
    setup.traced = true;
    RealCluster cluster(setup);

    cluster.Fault(1, 2, FrameFault::Double);
    cluster.Fault(1, 3, FrameFault::Drop);
    EXPECT_EQ("OK", Ask(cluster, 1, {"SET", "key \"\\\n", "value"}));
    cluster.Cut(2, 3);
    cluster.Join(2, 3);
    cluster.Pause(3);
    cluster.Resume(3);
    cluster.Crash(3);
    cluster.Restart(3);
    cluster.AwaitConnected();
    EXPECT_EQ("\"value\"", Ask(cluster, 3, {"GET", "key \"\\\n"}));

    const Trace trace = ReadTrace(cluster.Trace());
    EXPECT_EQ("real", trace.run.world);
    EXPECT_EQ(3u, trace.run.nodes.size());
    EXPECT_EQ(4u, CountKind(trace, "open"));
    EXPECT_EQ(1u, CountKind(trace, "crash"));
    EXPECT_EQ(1u, CountKind(trace, "cut"));
    EXPECT_EQ(1u, CountKind(trace, "join"));
    EXPECT_EQ(1u, CountKind(trace, "pause"));
    EXPECT_EQ(1u, CountKind(trace, "copy"));
    EXPECT_GE(CountKind(trace, "lose"), 1u);
    EXPECT_EQ(2u, CountKind(trace, "request"));
    EXPECT_EQ(2u, CountKind(trace, "reply"));
    EXPECT_GE(CountKind(trace, "put"), 2u);
    EXPECT_GE(CountKind(trace, "sync"), 2u);

    // Every received message must have been sent to that node, or be a
    // duplicate of such a message.
    std::map<uint64_t, uint64_t> sent;
    std::set<uint64_t> arrived;
    bool keyed = false;
    for (const TraceEvent &event : trace.events) {
        if (event.kind == "send") {
            EXPECT_TRUE(sent.emplace(*event.m, *event.to).second);
            keyed = keyed || event.key == "key \"\\x5c\\x0a";
        } else if (event.kind == "copy") {
            ASSERT_EQ(1u, sent.count(*event.of));
            sent[*event.m] = sent[*event.of];
        } else if (event.kind == "recv") {
            ASSERT_EQ(1u, sent.count(*event.m)) << event.number;
            EXPECT_EQ(sent[*event.m], *event.n);
            EXPECT_TRUE(arrived.insert(*event.m).second);
        }
    }
    EXPECT_TRUE(keyed);
}

} // namespace
} // namespace judge
