// generator_test.cc: tests the cases that generator.h draws, without running
// them. The graded tests and their mutants cover the runs.
#include "simulator/generator.h"
#include "simulator/sibling_workloads.h"

#include <algorithm>
#include <gmock/gmock.h>
#include <set>

namespace judge
{
namespace
{

constexpr uint64_t kSeeds = 300;

Preset FullPresetOf(const std::string &program)
{
    return {.setup = StoreOf(program, /*nodes=*/3, /*n=*/3, /*r=*/2, /*w=*/2),
            .faults = Everything(),
            .features = kAllFeatures};
}

RandomCase DrawWith(const Preset &preset, Choices choices)
{
    Trial t(nullptr, std::move(choices));

    return DrawCase(t, preset);
}

std::vector<ClientOperation> RequestsOf(const RandomCase &drawn)
{
    std::vector<ClientOperation> requests;

    for (const std::vector<ClientOperation> &client : drawn.clients)
        requests.append_range(client);
    return requests;
}

std::string TextOf(const RandomCase &drawn)
{
    const judge::Setup &setup = drawn.setup;
    std::string text =
        Format("{} {} {} {} {} {} {}\n", setup.nodes, setup.n, setup.r, setup.w,
               setup.give_up_ms, setup.faults.loss, drawn.old_counter);

    for (const ClientOperation &request : RequestsOf(drawn))
        text += Format("{} {} {} {}\n", request.not_before_ms, request.node,
                       request.key, request.value);
    for (const NemesisLine &line : setup.faults.planned->lines)
        text += line.text + "\n";
    for (const MessageRule &rule : setup.faults.rules)
        text += Format("{} {} {}\n", rule.from_ms, rule.until_ms, rule.kinds);
    return text;
}

// Shrinking and saved fault scripts have only the recorded choices.
TEST(Generator, RecordedChoicesDetermineTheCase)
{
    const Preset preset = FullPresetOf("dvv");

    for (uint64_t seed = 1; seed <= kSeeds; seed++) {
        Trial t(nullptr, Choices(seed));
        const RandomCase drawn = DrawCase(t, preset);

        ASSERT_EQ(TextOf(DrawWith(preset, Choices(t.TheChoices().Taken()))),
                  TextOf(drawn));
    }
}

TEST(Generator, ZeroChoicesGiveThePresetsClusterAndNoSteps)
{
    EXPECT_EQ(
        TextOf(DrawWith(FullPresetOf("dvv"), Choices(std::vector<uint64_t>()))),
        "3 3 2 2 2000 0 0\n");
}

// A fuzzer or the shrinker may produce any choices.
TEST(Generator, NoChoicesExceedThePreset)
{
    const Preset preset = {.setup = StoreOf("dvv", 5, 3, 2, 2)};
    const std::vector<uint32_t> replicas = ReplicasOf(preset.setup, "x");
    size_t puts = 0;

    for (uint64_t seed = 1; seed <= kSeeds; seed++) {
        std::vector<uint64_t> choices;

        while (choices.size() < 400)
            choices.push_back(MixSeed(seed, choices.size()));
        const RandomCase drawn = DrawWith(preset, Choices(choices));

        ASSERT_THAT(TextOf(drawn), testing::StartsWith("5 3 2 2 2000 0 0\n"));
        ASSERT_TRUE(drawn.setup.faults.planned->lines.empty());
        ASSERT_TRUE(drawn.setup.faults.rules.empty());
        for (const ClientOperation &request : RequestsOf(drawn)) {
            ASSERT_EQ(request.key, "x");
            ASSERT_TRUE(!request.is_put ||
                        (request.requires_read && request.no_failover &&
                         std::ranges::contains(replicas, request.node)));
            puts += request.is_put;
        }
    }
    EXPECT_GT(puts, kSeeds / 2);
}

TEST(Generator, EachKindOfFaultOccursInSomeCasesButNotInAll)
{
    Preset preset = FullPresetOf("dynamo");
    std::map<std::string, uint64_t> cases;

    preset.faults = EverythingAndDisks();
    for (uint64_t seed = 1; seed <= kSeeds; seed++) {
        const auto planned =
            DrawWith(preset, Choices(seed)).setup.faults.planned;

        for (const char *word : {"crash", "after", "cut", "to", "pause", "slow",
                                 "skew", "fill", "fail", "wipe"})
            cases[word] += std::ranges::any_of(
                planned->lines,
                [&](const NemesisLine &line) { return line.Has(word); });
    }
    for (const auto &[word, count] : cases) {
        EXPECT_GT(count, kSeeds / 50) << word;
        EXPECT_LT(count, kSeeds * 9 / 10) << word;
    }
}

TEST(Generator, ClientsNeverShareACoordinatorOfPlainClocks)
{
    size_t shared_keys = 0;

    for (uint64_t seed = 1; seed <= kSeeds; seed++) {
        const RandomCase drawn =
            DrawWith(FullPresetOf("vclock"), Choices(seed));
        std::map<std::string, std::map<size_t, std::set<uint32_t>>> nodes;

        for (size_t client = 0; client < drawn.clients.size(); client++)
            for (const ClientOperation &request : drawn.clients[client])
                if (request.is_put)
                    nodes[request.key][client].insert(request.node);
        for (const auto &[key, writers] : nodes) {
            std::vector<uint32_t> unused = ReplicasOf(drawn.setup, key);

            if (writers.size() == 1)
                continue;
            shared_keys++;
            for (const auto &[client, used] : writers)
                for (const uint32_t node : used)
                    ASSERT_EQ(std::erase(unused, node), 1u) << seed;
        }
    }
    EXPECT_GT(shared_keys, kSeeds / 5);
}

TEST(Generator, TheFirstCaseIsSmaller)
{
    const Preset preset = FullPresetOf("register");
    size_t first = 0, later = 0;

    for (uint64_t seed = 1; seed <= kSeeds; seed++) {
        first += RequestsOf(DrawWith(preset, Choices(seed, 0))).size();
        later += RequestsOf(DrawWith(preset, Choices(seed, 10))).size();
    }
    EXPECT_LT(2 * first, later);
}

} // namespace
} // namespace judge
