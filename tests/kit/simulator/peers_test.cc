// peers_test.cc: tests the model of a single node's peers.
#include "judge/support/bytes.h"
#include "kit/simulator/toy_world.h"
#include "simulator/peers.h"
#include "simulator/single_node.h"

#include <gtest/gtest.h>

namespace judge
{
namespace
{

// Encodes a list of items that are already encoded.
std::string EncodedList(const std::vector<std::string> &items)
{
    std::string bytes = BigEndian(items.size(), 4);

    for (const std::string &item : items)
        bytes += item;
    return bytes;
}

std::string WithSize(const std::string &bytes)
{
    return BigEndian(bytes.size(), 4) + bytes;
}

std::string EncodedDot(node_id actor, uint64_t counter)
{
    return BigEndian(actor, 4) + BigEndian(counter, 8);
}

// Returns the set that a peer holds after it has received these writes.
std::string SetAfter(const std::vector<std::string> &writes)
{
    Replicas replicas;
    OwnedMessage merge = {MESSAGE_MERGE, /*operation=*/1, "x"};

    for (const std::string &set : writes) {
        merge.versions = set;
        replicas.Execute(/*peer=*/2, merge);
    }
    return replicas.sets["x"][2];
}

TEST(Peers, MergeSetsWithVectorClocks)
{
    const auto version = [](node_id actor, uint64_t counter,
                            const char *value) {
        return WithSize(EncodedList(
                   {EncodedDot(actor, counter) + BigEndian(7, 8)})) +
               WithSize(value);
    };
    const std::string a = version(1, 1, "a"), b = version(1, 2, "b"),
                      c = version(2, 1, "c");

    EXPECT_EQ(SetAfter({EncodedList({a, c}), EncodedList({b})}),
              EncodedList({b, c}));
    EXPECT_EQ(SetAfter({EncodedList({c}), EncodedList({a})}),
              EncodedList({a, c}));
    EXPECT_EQ(SetAfter({EncodedList({b}), EncodedList({a}), ""}),
              EncodedList({b}));
}

TEST(Peers, MergeDottedSets)
{
    const auto entry = [](node_id actor, uint64_t counter, uint64_t time_ms) {
        return EncodedDot(actor, counter) + BigEndian(time_ms, 8);
    };
    const std::string a = EncodedDot(1, 1) + WithSize("a"),
                      b = EncodedDot(1, 2) + WithSize("b"),
                      c = EncodedDot(2, 1) + WithSize("c");
    const std::string
        first = WithSize(EncodedList({entry(1, 1, 9), entry(2, 1, 5)})) +
                EncodedList({a, c}),
        second = WithSize(EncodedList({entry(1, 2, 7)})) + EncodedList({b}),
        merged = WithSize(EncodedList({entry(1, 2, 7), entry(2, 1, 5)})) +
                 EncodedList({b, c});

    EXPECT_EQ(SetAfter({first, second}), merged);
    EXPECT_EQ(SetAfter({second, first}), merged);
}

TEST(Peers, HoldRepliesUntilTheyAreReleased)
{
    Trial trial(nullptr, Choices(1));
    SingleNode node(trial, NodeOf(ScriptedSetup(3), 1));
    Peers peers(&node);
    const OwnedMessage store = {
        MESSAGE_STORE, /*operation=*/1, "x", {1, 1}, "a"};

    peers.Hold();
    peers.Answer({{2, store}, {3, store}});
    peers.Answer({{2, store}});
    EXPECT_EQ(peers.CopyOf(2).value, "a");
    EXPECT_EQ(peers.held.size(), 2u);
    EXPECT_EQ(peers.Release(2).size(), 1u);
    peers.Answer({{2, store}});
    ASSERT_EQ(peers.held.size(), 1u);
    EXPECT_EQ(peers.held[0].first, 3u);
    peers.Release();
    peers.Answer({{3, store}});
    EXPECT_TRUE(peers.held.empty());
}

} // namespace
} // namespace judge
