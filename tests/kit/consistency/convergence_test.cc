// convergence_test.cc: tests that the convergence checker reports
// divergent replicas and their values.
#include "consistency/convergence.h"

#include <gtest/gtest.h>

namespace judge
{
namespace
{

using Verdict = Finding::Verdict;
using Stores = std::map<uint32_t, Content>;

TEST(Converged, HoldsWhenReplicasAgree)
{
    const Stores stores = {{1, {{"a", "1"}, {"own", "x"}}},
                           {2, {{"a", "1"}, {"b", ""}}},
                           {3, {{"a", "old"}, {"b", ""}}}};

    // Node 3 is not a replica of "a", and no node holds "c".
    EXPECT_EQ(
        Converged(stores, {{"a", {1, 2}}, {"b", {2, 3}}, {"c", {1, 2, 3}}})
            .verdict,
        Verdict::Holds);
    EXPECT_EQ(Converged(stores, {}).verdict, Verdict::Holds);
    EXPECT_EQ(Converged(stores, {{"a", {3}}}).verdict, Verdict::Holds);
}

TEST(Converged, NamesKeyNodesAndValues)
{
    const Finding finding = Converged({{1, {{"a", "new\n"}}},
                                       {2, {{"a", "old"}}},
                                       {3, {{"a", "new\n"}}},
                                       {4, {}}},
                                      {{"a", {1, 2, 3, 4}}});

    EXPECT_EQ(finding.verdict, Verdict::Broken);
    EXPECT_EQ(finding.rule,
              "all replicas of a key converge once the faults have ended");
    EXPECT_EQ(finding.text, "Key \"a\": n4 has no copy, n1 and n3 hold "
                            "\"new\\x0a\", n2 holds \"old\"");
}

TEST(Converged, DistinguishesEmptyFromMissing)
{
    EXPECT_EQ(Converged({{1, {{"a", ""}}}, {2, {}}}, {{"a", {1, 2}}}).text,
              "Key \"a\": n2 has no copy, n1 holds \"\"");
}

TEST(Converged, CountsTheOtherKeys)
{
    EXPECT_EQ(
        Converged({{1, {{"a", "1"}, {"b", "1"}, {"c", "1"}, {"d", "1"}}},
                   {2, {{"a", "2"}, {"b", "1"}, {"c", "2"}}}},
                  {{"a", {1, 2}}, {"b", {1, 2}}, {"c", {1, 2}}, {"d", {1, 2}}})
            .text,
        "Key \"a\": n1 holds \"1\", n2 holds \"2\"; 2 other keys differ too: "
        "\"c\" and \"d\"");
    EXPECT_EQ(Converged({{1, {{"a", "1"}, {"b", "1"}}}, {2, {}}},
                        {{"a", {1, 2}}, {"b", {1, 2}}})
                  .text,
              "Key \"a\": n2 has no copy, n1 holds \"1\"; 1 other key differs "
              "too: \"b\"");
}

TEST(Converged, SaysWhereLongValuesDiffer)
{
    const std::string start(100, 'y');

    EXPECT_EQ(Converged({{1, {{"a", start + "1"}}}, {2, {{"a", start + "2"}}}},
                        {{"a", {1, 2}}})
                  .text,
              "Key \"a\": n1 holds \"" + std::string(60, 'y') +
                  "...(101 bytes)\", n2 holds \"" + std::string(60, 'y') +
                  "...(101 bytes)\" (the first difference is at byte 100)");
}

TEST(Converged, IsUndecidedWithoutAReplicasStore)
{
    const Finding finding = Converged({{1, {{"a", "1"}}}}, {{"a", {1, 7}}});

    EXPECT_EQ(finding.verdict, Verdict::Undecided);
    EXPECT_EQ(finding.text, "Key \"a\": the contents of replica n7 are "
                            "unknown; pass that node's store to the checker");
    // A known difference is reported even if another replica's store is
    // missing.
    EXPECT_EQ(
        Converged({{1, {{"b", "1"}}}, {2, {}}}, {{"a", {1, 7}}, {"b", {1, 2}}})
            .verdict,
        Verdict::Broken);
}

} // namespace
} // namespace judge
