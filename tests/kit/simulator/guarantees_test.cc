// guarantees_test.cc: tests which guarantee `verify` checks for a program.
#include "simulator/monitors/guarantees.h"

#include "judge/support/lab_file.h"

#include <gtest/gtest.h>

namespace judge
{
namespace
{

// Runs the checker on a history in which a get misses an acknowledged put, in a
// cluster with N=3.
Finding CheckStaleGet(const std::string &program, uint32_t r_and_w)
{
    NodeSetup setup;

    setup.program = program;
    setup.n = 3;
    setup.r = setup.w = r_and_w;
    History history(2);
    history[0].is_put = true;
    history[0].value = "a";
    for (int i = 0; i < 2; i++) {
        history[i].id = i;
        history[i].key = "x";
        history[i].invoked = 2 * i;
        history[i].returned = 2 * i + 1;
    }
    return CheckGuarantees(setup, history, {});
}

TEST(Guarantees, OnlyTheKitsGuaranteesDependOnQuorums)
{
    LabFile lab;

    lab.programs = {{"chain", PROTOCOL_OWN, GUARANTEE_LINEARIZABLE},
                    {"set", PROTOCOL_OWN, GUARANTEE_NO_LOST_WRITES},
                    {"cache", PROTOCOL_OWN, GUARANTEE_NO_INVENTED_VALUES}};
    Declare(lab);
    EXPECT_EQ(CheckStaleGet("register", 2).verdict, Finding::Verdict::Broken);
    EXPECT_EQ(CheckStaleGet("register", 1).verdict, Finding::Verdict::Holds);
    EXPECT_EQ(CheckStaleGet("chain", 1).verdict, Finding::Verdict::Broken);
    EXPECT_EQ(CheckStaleGet("set", 1).verdict, Finding::Verdict::Broken);
    EXPECT_EQ(CheckStaleGet("cache", 2).verdict, Finding::Verdict::Holds);
}

TEST(Guarantees, AProgramWithoutOneIsUndecided)
{
    const Finding finding = CheckStaleGet("undeclared", 2);

    EXPECT_EQ(finding.verdict, Finding::Verdict::Undecided);
    EXPECT_TRUE(finding.text.contains("declares no guarantee"));
}

} // namespace
} // namespace judge
