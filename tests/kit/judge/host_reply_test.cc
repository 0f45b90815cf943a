// host_reply_test.cc: every reply from a host must be either decoded correctly
// or rejected.
#include "judge/calls/host_reply.h"

#include "judge/support/violation.h"

#include <climits>
#include <cmath>
#include <functional>
#include <gtest/gtest.h>
#include <limits>
#include <nlohmann/json.hpp>

namespace judge
{
namespace
{

using nlohmann::json;

// Returns true if `read` throws a Channel violation whose message mentions the
// reply.
bool RejectsReply(const std::function<void()> &read)
{
    try {
        read();
    } catch (const Violation &violation) {
        EXPECT_EQ(violation.kind, ViolationKind::Channel);
        EXPECT_TRUE(violation.seen.contains("reply"));
        return true;
    }
    return false;
}

// Returns sample values of every MessagePack type that a host could send.
std::vector<json> ValuesOfEveryType()
{
    return {json(nullptr),
            json(true),
            json(-1),
            json(INT64_MIN),
            json(0u),
            json(UINT64_MAX),
            json(1.0),
            json(std::nan("")),
            json(1e300),
            json("text"),
            json(std::string("\xff\x00\x1b[31m", 7)),
            json::binary({1, 2, 3}),
            json::array(),
            json::array({1, "two", nullptr}),
            json::array({json::array({json::array()})}),
            json::object({{"a", 1}})};
}

TEST(HostReply, DecodesValidValues)
{
    const json reply =
        json::array({7u, -3, true, 0.5, json::array({1u, 2u}),
                     json::array({0.25, 1.0}), json::binary({9, 8})});

    EXPECT_EQ(AnswerUint(reply, 0), 7u);
    EXPECT_EQ(AnswerCode(reply, 0), 7);
    EXPECT_EQ(AnswerCode(reply, 1), -3);
    EXPECT_TRUE(AnswerBool(reply, 2));
    EXPECT_EQ(AnswerDouble(reply, 3), 0.5);
    EXPECT_EQ(AnswerArray(reply, 4).size(), 2u);
    EXPECT_EQ(AnswerNodes(reply, 4), (std::vector<uint32_t>{1, 2}));
    EXPECT_EQ(AnswerDoubles(reply, 5), (std::vector<double>{0.25, 1.0}));
    EXPECT_EQ(AnswerBytes(reply, 6), (std::vector<uint8_t>{9, 8}));
}

TEST(HostReply, RejectsWrongTypes)
{
    for (const json &value : ValuesOfEveryType()) {
        const json reply = json::array({value});
        const std::string shown =
            value.dump(-1, ' ', true, json::error_handler_t::replace);

        EXPECT_EQ(RejectsReply([&] { AnswerUint(reply, 0); }),
                  !value.is_number_unsigned())
            << shown;
        EXPECT_EQ(RejectsReply([&] { AnswerCode(reply, 0); }),
                  shown != "-1" && shown != "0")
            << shown;
        EXPECT_EQ(RejectsReply([&] { AnswerBool(reply, 0); }),
                  !value.is_boolean())
            << shown;
        EXPECT_EQ(RejectsReply([&] { AnswerDouble(reply, 0); }),
                  !value.is_number_float())
            << shown;
        EXPECT_EQ(RejectsReply([&] { AnswerArray(reply, 0); }),
                  !value.is_array())
            << shown;
        EXPECT_EQ(RejectsReply([&] { AnswerBytes(reply, 0); }),
                  !value.is_binary())
            << shown;
        EXPECT_EQ(RejectsReply([&] { AnswerNodes(reply, 0); }),
                  value != json::array())
            << shown;
        EXPECT_EQ(RejectsReply([&] { AnswerDoubles(reply, 0); }),
                  value != json::array())
            << shown;
    }
}

TEST(HostReply, RejectsMissingValues)
{
    const json reply = json::array({1u});

    EXPECT_TRUE(RejectsReply([&] { AnswerUint(reply, 1); }));
    EXPECT_TRUE(RejectsReply([&] { AnswerBytes(reply, 1); }));
    EXPECT_TRUE(RejectsReply([&] { AnswerArray(reply, SIZE_MAX); }));
    for (const json &value : ValuesOfEveryType())
        EXPECT_TRUE(
            RejectsReply([&] { AnswerUint(value, value.is_array() ? 9 : 0); }));
}

TEST(HostReply, RejectsCodesThatDoNotFitInAnInt)
{
    const json fits = json::array({INT_MAX, INT_MIN});
    const json large = json::array({uint64_t{INT_MAX} + 1, int64_t{INT_MIN} - 1,
                                    UINT64_MAX, INT64_MIN, 2.0});

    EXPECT_EQ(AnswerCode(fits, 0), INT_MAX);
    EXPECT_EQ(AnswerCode(fits, 1), INT_MIN);
    for (size_t i = 0; i < large.size(); i++)
        EXPECT_TRUE(RejectsReply([&] { AnswerCode(large, i); })) << i;
}

TEST(HostReply, RejectsNodesBeyond32Bits)
{
    const json fits = json::array({json::array({UINT32_MAX})});

    EXPECT_EQ(AnswerNodes(fits, 0), std::vector<uint32_t>{UINT32_MAX});
    for (const json &node : {json(uint64_t{UINT32_MAX} + 1), json(-1),
                             json(1.0), json(nullptr), json::array({1u})}) {
        const json reply = json::array({json::array({1u, node})});

        EXPECT_TRUE(RejectsReply([&] { AnswerNodes(reply, 0); })) << node;
    }
}

TEST(HostReply, AcceptsNanAndInfinity)
{
    // NaN and infinity are valid doubles. Each test must reject them in its own
    // comparisons.
    const json reply =
        json::array({std::nan(""), std::numeric_limits<double>::infinity()});

    EXPECT_TRUE(std::isnan(AnswerDouble(reply, 0)));
    EXPECT_TRUE(std::isinf(AnswerDouble(reply, 1)));
}

} // namespace
} // namespace judge
