#include "lab3-vclock/student_clock.h"

#include "judge/api/common_checks.h"
#include "judge/calls/host_reply.h"
#include "lab3-vclock/report_fixture.h"

#include <algorithm>
#include <nlohmann/json.hpp>

namespace judge
{

using nlohmann::json;

// The host sends the entries as a flat array: [node, counter, time, ...].
std::vector<vclock_pair> AnswerPairs(Trial &t, const json &answer, size_t index)
{
    const json &numbers = AnswerArray(answer, index);
    std::vector<vclock_pair> pairs(numbers.size() / 3);

    for (size_t i = 0; i < pairs.size(); i++) {
        const uint64_t node = AnswerUint(numbers, 3 * i);

        t.Expect(node <= UINT32_MAX, "a valid node ID", std::to_string(node));
        pairs[i] = {static_cast<node_id>(node), AnswerUint(numbers, 3 * i + 1),
                    AnswerUint(numbers, 3 * i + 2)};
    }
    return pairs;
}

std::string ShowPairs(const std::vector<vclock_pair> &pairs)
{
    std::string text;

    for (size_t i = 0; i < pairs.size(); i++) {
        if (i == 12 && pairs.size() > 16)
            return Format("<{}, ... {} entries>", text, pairs.size());
        text +=
            Format("{}{}:{} @{}", i > 0 ? ", " : "", pairs[i].node,
                   ShowNumber(pairs[i].counter), ShowNumber(pairs[i].time_ms));
    }
    return "<" + text + ">";
}

Clock ClockOf(Trial &t, const std::vector<vclock_pair> &pairs)
{
    Clock clock;

    for (size_t i = 0; i < pairs.size(); i++) {
        t.Expect(i == 0 || pairs[i - 1].node < pairs[i].node,
                 "entries in strictly ascending order of node ID",
                 ShowPairs(pairs));
        clock[pairs[i].node] = {pairs[i].counter, pairs[i].time_ms};
    }
    return clock;
}

std::string Show(const Clock &clock)
{
    std::vector<vclock_pair> pairs;

    for (const auto &[node, stamp] : clock)
        pairs.push_back({node, stamp.counter, stamp.time_ms});
    return ShowPairs(pairs);
}

std::string ShowOrder(int order)
{
    switch (order) {
    case VCLOCK_EQUAL:
        return "VCLOCK_EQUAL";
    case VCLOCK_BEFORE:
        return "VCLOCK_BEFORE";
    case VCLOCK_AFTER:
        return "VCLOCK_AFTER";
    case VCLOCK_CONCURRENT:
        return "VCLOCK_CONCURRENT";
    default:
        return order < 0 ? CodeName(order) : std::to_string(order);
    }
}

StudentClock::StudentClock(Trial &t, const Clock &clock)
    : StudentObject(t, "clock", "vclock")
{
    CreateOrFail("vclock_open({})", {*this});
    for (const auto &[node, stamp] : clock)
        t.ExpectCode(DYN_OK, Raise(node, stamp.counter, stamp.time_ms),
                     "vclock_raise to a higher counter");
}

StudentClock StudentClock::Copy() const
{
    std::optional<StudentClock> copy;

    t_->ExpectCode(DYN_OK, Copy(&copy), "vclock_copy");
    return *copy;
}

int StudentClock::Copy(std::optional<StudentClock> *copy) const
{
    StudentClock created(*t_, Unopened{});
    const int code = created.Make("vclock_copy({}, {})", {created, *this});

    if (code == DYN_OK)
        *copy = created;
    return code;
}

int StudentClock::Decode(Trial &t, const std::string &bytes,
                         std::optional<StudentClock> *clock)
{
    StudentClock created(t, Unopened{});
    const int code = created.Make("vclock_decode({}, {})",
                                  {created, {ShowBytes(bytes), Binary(bytes)}});

    if (code == DYN_OK)
        *clock = created;
    return code;
}

int StudentClock::Raise(node_id node, uint64_t counter, uint64_t time_ms)
{
    return Code("vclock_raise({}, node {}, counter {}, time {})",
                {*this,
                 node,
                 {ShowNumber(counter), counter},
                 {ShowNumber(time_ms), time_ms}});
}

int StudentClock::Increment(node_id node, uint64_t time_ms)
{
    return Code("vclock_increment({}, node {}, time {})",
                {*this, node, {ShowNumber(time_ms), time_ms}});
}

uint64_t StudentClock::Counter(node_id node) const
{
    return Number("vclock_counter({}, node {})", {*this, node});
}

uint64_t StudentClock::Pairs(size_t capacity,
                             std::vector<vclock_pair> *pairs) const
{
    const json &answer =
        Call("vclock_pairs({}, capacity {})", {*this, capacity});
    const uint64_t count = AnswerUint(answer, 0);

    *pairs = AnswerPairs(*t_, answer, 1);
    t_->Host().Answered(Format("{}, {}", count, ShowPairs(*pairs)));
    return count;
}

Clock StudentClock::All() const
{
    std::vector<vclock_pair> pairs;
    const uint64_t count = Pairs(2000, &pairs);

    t_->Expect(count == pairs.size(),
               "vclock_pairs returns no more entries than were added",
               std::to_string(count));
    return ClockOf(*t_, pairs);
}

int StudentClock::Compare(const StudentClock &other) const
{
    const int order =
        AnswerCode(Call("vclock_compare({}, {})", {*this, other}), 0);

    t_->Host().Answered(ShowOrder(order));
    return order;
}

int StudentClock::Merge(const StudentClock &from)
{
    return Code("vclock_merge({}, {})", {*this, from});
}

int StudentClock::Truncate(uint64_t most)
{
    return Code("vclock_truncate({}, most {})", {*this, most});
}

int StudentHistory(Trial &t, const std::string &function, uint64_t most,
                   vclock_history *history)
{
    const json &answer = t.Host().Call(Format("{}(most {})", function, most),
                                       function, json::array({0, most}));
    const int code = AnswerCode(answer, 0);
    const json &numbers = AnswerArray(answer, 5);
    const size_t writes =
        std::min<size_t>(numbers.size() / 3, VCLOCK_WRITES_MAX);
    std::string text;

    *history = {};
    if (code != DYN_OK) {
        t.Host().Answered(CodeText(code));
        ExpectUntouched(t, code, AnswerBool(answer, 1), function);
        return code;
    }
    history->count = AnswerUint(answer, 2);
    history->first = AnswerUint(answer, 3);
    history->second = AnswerUint(answer, 4);
    for (size_t i = 0; i < writes; i++) {
        vclock_write &write = history->writes[i];

        write.node = static_cast<node_id>(AnswerUint(numbers, 3 * i));
        write.time_ms = AnswerUint(numbers, 3 * i + 1);
        write.read = static_cast<uint32_t>(AnswerUint(numbers, 3 * i + 2));
        std::string read;
        for (size_t k = 0; k < VCLOCK_WRITES_MAX; k++)
            if ((write.read >> k & 1) != 0)
                read += (read.empty() ? "" : ", ") + std::to_string(k);
        text +=
            Format("\nwrite {} through node {} at {} ms, has read {}", i,
                   write.node, write.time_ms, read.empty() ? "nothing" : read);
    }
    t.Host().Answered(Format("{} writes, first {}, second {}{}", history->count,
                             history->first, history->second, text));
    ExpectUntouched(t, code, AnswerBool(answer, 1), function);
    for (size_t i = 0; i < writes; i++)
        t.Expect(history->writes[i].read >> i == 0,
                 Format("write {} depends only on earlier writes", i),
                 "its `read` mask includes the write itself or a later write");
    t.Expect(history->count <= VCLOCK_WRITES_MAX &&
                 history->first < history->count &&
                 history->second < history->count,
             "at most 32 writes, with `first` and `second` both below `count`",
             Format("{} writes, first {}, second {}", history->count,
                    history->first, history->second));
    return code;
}

void CloseNullClock(Trial &t)
{
    CloseNull(t, "vclock");
}

void ExpectClockNullsRefused(Trial &t)
{
    const StudentClock clock(t, {{1, {1, 0}}});
    const int c = clock.Handle();

    ExpectNullsRefused(
        t,
        {{"vclock_open(NULL)", {nullptr}},
         {"vclock_copy(NULL, clock)", {nullptr, c}},
         {"vclock_copy(&copy, NULL)", {t.NextHandle(), nullptr}},
         {"vclock_raise(NULL, ...)", {nullptr, 1, 2, 3}},
         {"vclock_increment(NULL, ...)", {nullptr, 1, 2}},
         {"vclock_counter(NULL, node 1)", {nullptr, 1}, NullCall::kCount},
         {"vclock_pairs(NULL, NULL, 0)", {nullptr, 0}, NullCall::kCount},
         {"vclock_pairs(clock, NULL, 1)", {c, nullptr}, NullCall::kCount},
         {"vclock_compare(NULL, clock)", {nullptr, c}},
         {"vclock_compare(clock, NULL)", {c, nullptr}},
         {"vclock_merge(NULL, clock)", {nullptr, c}},
         {"vclock_merge(clock, NULL)", {c, nullptr}},
         {"vclock_encode(NULL, ...)", {nullptr, 100, 0}},
         {"vclock_encode(clock, NULL, 1, &length)", {c, nullptr, 0}},
         {"vclock_encode(clock, bytes, 100, NULL)", {c, 100, 1}},
         {"vclock_decode(NULL, ...)", {nullptr, Binary(std::string(4, '\0'))}},
         {"vclock_decode(&clock, NULL, 1)", {t.NextHandle(), nullptr}}});
}

void ExpectTruncationNullsRefused(Trial &t)
{
    ExpectNullsRefused(t, {{"vclock_truncate(NULL, 1)", {nullptr, 1}},
                           {"vclock_false_conflict(NULL, 1)", {nullptr, 1}},
                           {"vclock_lost_write(NULL, 1)", {nullptr, 1}}});
}

} // namespace judge
