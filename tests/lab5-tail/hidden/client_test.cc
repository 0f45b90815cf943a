// client_test.cc: hidden graded tests for client.h.
#include "lab5-tail/client_model.h"

#include <numeric>

namespace judge
{
namespace
{

// ---- Part C ----

GRADED_TEST(Client, HandlesMaximumValues,
            "Cluster sizes, replica counts, times and node IDs may be as "
            "large as client.h allows.")
{
    const uint64_t late = (uint64_t{1} << 63) - 1;
    std::vector<uint32_t> nodes(CLIENT_NODES_MAX);

    std::ranges::iota(nodes, UINT32_MAX - CLIENT_NODES_MAX + 1);
    CheckedClient client(t, {/*seeds=*/nodes, /*r=*/CLIENT_REPLICAS_MAX,
                             /*poll_us=*/CLIENT_US_MAX,
                             /*wait_us=*/CLIENT_US_MAX});
    client.Ask(late - CLIENT_US_MAX, UINT64_MAX);
    client.Next();
    client.Learn(RoundRobinView(UINT64_MAX, nodes, /*partitions=*/1000,
                                CLIENT_REPLICAS_MAX));
    const uint64_t get = client.Get(999);
    for (uint32_t i = 0; i < CLIENT_REPLICAS_MAX; i++)
        client.Answer(get, nodes[(999 + i) % CLIENT_NODES_MAX]);
    client.Coordinator(999);
    client.Missing(UINT32_MAX);
    client.Ask(late, UINT64_MAX);
    client.Next();
    client.Missing(nodes[300]);
    client.Missing(nodes[300 - 256]);
    CheckedClient wide(
        t, {/*seeds=*/{0}, /*r=*/1, /*poll_us=*/10, /*wait_us=*/10});
    wide.Learn(
        RoundRobinView(/*stamp=*/0, {0, 1}, CLIENT_PARTITIONS_MAX, /*n=*/1));
    wide.Answer(wide.Get(CLIENT_PARTITIONS_MAX - 1), /*node=*/0);
    wide.Coordinator(CLIENT_PARTITIONS_MAX - 1);
    wide.Answer(wide.Get(255), /*node=*/1);
    wide.Coordinator(CLIENT_PARTITIONS_MAX - 1);
    wide.Learn(RoundRobinView(uint64_t{1} << 32, {2, 3}, CLIENT_PARTITIONS_MAX,
                              /*n=*/1));
    wide.Get(0);
    CheckedClient zero(
        t, {/*seeds=*/{0}, /*r=*/1, /*poll_us=*/10, /*wait_us=*/10});
    zero.Learn(RoundRobinView(/*stamp=*/1, {1, 0, UINT32_MAX}, /*partitions=*/1,
                              /*n=*/3));
    for (const uint32_t node : {0u, UINT32_MAX}) {
        zero.Answer(zero.Get(0), node);
        zero.Coordinator(0);
    }
}

GRADED_TEST(ClientGet, HandlesManyConcurrentGets,
            "The client can track a thousand concurrent gets, each "
            "identified by its number.")
{
    CheckedClient client(
        t, {/*seeds=*/{1}, /*r=*/2, /*poll_us=*/1000, /*wait_us=*/100});

    client.Learn(RoundRobinView(/*stamp=*/1, {1, 2, 3, 4, 5}, /*partitions=*/5,
                                /*n=*/3));
    for (uint32_t i = 0; i < 1000; i++)
        client.Get(i % 5);
    for (uint32_t i = 0; i < 1000; i += 7)
        client.Answer(i, 1 + (i % 5 + 1) % 5);
    for (uint32_t i = 0; i < 1000; i += 11)
        client.GiveUp(999 - i);
    for (uint32_t i = 0; i < 1000; i += 7)
        client.Answer(i, 1 + i % 5);
    client.Coordinator(3);
}

// The client must copy each view, because the view's arrays are valid only for
// the duration of the call.
GRADED_PROPERTY(ClientView, HandlesClusterResize, 20,
                "Each new view may have more or fewer nodes and replicas "
                "than the previous view.")
{
    CheckedClient client(
        t, {/*seeds=*/{1}, /*r=*/1, /*poll_us=*/100, /*wait_us=*/10});

    for (uint64_t stamp = 1; stamp <= 12; stamp++) {
        std::vector<uint32_t> nodes(t.Between(1, 40));
        const auto max_n = std::min<size_t>(nodes.size(), CLIENT_REPLICAS_MAX);

        std::ranges::iota(nodes, static_cast<uint32_t>(t.Choose(5)));
        client.Learn(
            RoundRobinView(stamp, nodes, /*partitions=*/8,
                           static_cast<uint32_t>(t.Between(1, max_n))));
        const uint64_t get = client.Get(static_cast<uint32_t>(t.Choose(8)));
        client.Missing(nodes.back());
        client.Answer(get, nodes[t.Choose(nodes.size())]);
        client.Coordinator(static_cast<uint32_t>(t.Choose(8)));
        client.Ask(stamp * 100, t.Choose(1000));
    }
}

} // namespace
} // namespace judge
