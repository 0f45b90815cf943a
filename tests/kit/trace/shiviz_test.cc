// shiviz_test.cc: tests the ShiViz export, in particular the vector
// clocks from which ShiViz draws its diagram.
#include "judge/support/regex.h"
#include "trace/shiviz.h"

#include "kit/trace/sample.h"

#include <gtest/gtest.h>
#include <map>
#include <nlohmann/json.hpp>
#include <sstream>

namespace judge
{
namespace
{

TEST(ShiVizTest, WritesItsFormat)
{
    const std::string log = ShiViz(kStaleGet);
    const std::string begin =
        R"((?<host>\S+) (?<clock>\{.*\}) (?<time>[0-9.]+)ms )"
        R"(#(?<number>[0-9]+)\n(?<event>.*))"
        "\n"
        "\n"
        "n1 {\"n1\":1} 0.0ms #0\n"
        "n1: starts\n"
        "n2 {\"n2\":1} 0.0ms #1\n"
        "n2: starts\n"
        "client0 {\"client0\":1} 1.0ms #2\n"
        "client 0: put x \"b\" begins (op 0), sent to n1\n"
        "n1 {\"client0\":1,\"n1\":2} 1.0ms #3\n"
        "n1: put x \"b\" arrives (op 0)\n"
        "n1 {\"client0\":1,\"n1\":3} 1.0ms #4\n"
        R"(n1: local store: key x = "\x00\x00\x00\x01b")"
        "\n"
        "n1 {\"client0\":1,\"n1\":4} 1.0ms #5\n"
        "n1: local store is synced\n"
        "n1 {\"client0\":1,\"n1\":5} 1.0ms #6\n"
        "n1 -> n2: store x 1.1 \"b\" number=1  [lost: loss]\n"
        "network {\"client0\":1,\"n1\":5,\"network\":1} 1.0ms #7\n"
        "n1 => n2: store x 1.1 \"b\" number=1 is duplicated by the network\n"
        "network {\"client0\":1,\"n1\":5,\"network\":2} 1.0ms #8\n"
        "n1 -x n2: store x 1.1 \"b\" number=1 is lost: dropped by the network\n"
        "n1 {\"client0\":1,\"n1\":6} 1.0ms #9\n";

    EXPECT_EQ(log.substr(0, begin.size()), begin);
    for (const char *part :
         // The judge's clock includes both operations.
         {"\njudge {\"client0\":2,\"client1\":2,\"judge\":1,\"n1\":11,"
          "\"n2\":7} 2.2ms #25\nn2: BROKEN",
          // A duplicate carries the original's clock, and no node's clock
          // includes the judge.
          "\nn2 {\"client0\":1,\"client1\":1,\"n1\":5,\"n2\":8} 2.5ms #26\nn2 "
          "<- n1: store x 1.1 \"b\" number=1  [duplicate]\n"})
        EXPECT_TRUE(log.contains(part)) << part << log;
}

// ShiViz requires every clock to contain an entry for its own host, which
// increases by one with each event.
TEST(ShiVizTest, CountsEachHostsEvents)
{
    std::istringstream log(ShiViz(kStaleGet));
    std::map<std::string, uint64_t> counts;
    std::string line;
    int events = 0;

    std::getline(log, line);
    std::getline(log, line);
    EXPECT_EQ(line, "");
    while (std::getline(log, line)) {
        const auto part = Match(line, R"(^(\S+) (\{.*\}) [0-9.]+ms #[0-9]+$)");

        ASSERT_FALSE(part.empty()) << line;
        const auto clock = nlohmann::json::parse(part[2]);

        EXPECT_EQ(clock.at(part[1]), ++counts[part[1]]) << line;
        ASSERT_TRUE(std::getline(log, line))
            << "the event's second line is missing";
        events++;
    }
    EXPECT_EQ(events, 28);
}

} // namespace
} // namespace judge
