#include "lab2-quorum/student_quorum.h"

#include "judge/api/common_checks.h"
#include "judge/calls/host_reply.h"
#include "judge/support/show_list.h"

#include <cctype>
#include <nlohmann/json.hpp>

namespace judge
{
namespace
{

using nlohmann::json;

CallArgument YesOrNo(bool yes)
{
    return {yes ? "yes" : "no", yes ? 1 : 0};
}

// Calls masking_choose or masking_counter, which have the same parameters.
int CallMasking(Trial &t, const std::string &function,
                const std::vector<RegisterReply> &replies, uint32_t f,
                uint64_t *result)
{
    const std::string text = ShowList(
        replies, 20, [](const RegisterReply &reply) { return Show(reply); });
    json flat = json::array();

    for (const RegisterReply &reply : replies) {
        flat.push_back(reply.from);
        flat.push_back(reply.at.counter);
        flat.push_back(reply.at.writer);
        flat.push_back(json::binary(reply.value));
    }
    const json &answer =
        t.Host().Call(Format("{}({}, f {})", function, text, f), function,
                      json::array({flat, replies.size(), f, 0}));

    return OneNumber(t, answer, function, result);
}

uint32_t AnswerUint32(Trial &t, const json &answer, size_t index)
{
    const uint64_t number = AnswerUint(answer, index);

    t.Expect(number <= UINT32_MAX, "a number below 2^32",
             std::to_string(number));
    return static_cast<uint32_t>(number);
}

// Reads a bool field of struct quorum_facts, and checks that the student's
// function set it to a valid value.
bool AnswerFlag(Trial &t, const json &answer, size_t index,
                const std::string &name)
{
    const uint64_t byte = AnswerUint(answer, index);

    t.Expect(byte <= 1, "quorum_facts sets " + name,
             "the field was not set, or does not hold a valid bool");
    return byte == 1;
}

json OpenArguments(int handle, const std::vector<node_id> &voters,
                   uint64_t count, uint64_t needed)
{
    return json::array({handle, voters, count, needed});
}

std::string OpenText(const std::string &name,
                     const std::vector<node_id> &voters, uint64_t count,
                     uint64_t needed)
{
    return Format("quorum_open({}, voters {}, count {}, needed {})", name,
                  ShowList(voters, 20), count, needed);
}

} // namespace

std::string ShowDecision(int decision)
{
    switch (decision) {
    case QUORUM_PENDING:
        return "QUORUM_PENDING";
    case QUORUM_REACHED:
        return "QUORUM_REACHED";
    case QUORUM_IMPOSSIBLE:
        return "QUORUM_IMPOSSIBLE";
    default:
        return decision < 0 ? CodeName(decision) : std::to_string(decision);
    }
}

std::string Show(const quorum_sizes &sizes)
{
    return Format("N {}, R {}, W {}, f {}", sizes.n, sizes.r, sizes.w, sizes.f);
}

std::string Show(const RegisterReply &reply)
{
    std::string text = Format("node {}: {}.{} '", reply.from, reply.at.counter,
                              reply.at.writer);

    for (size_t i = 0; i < reply.value.size() && i < 12; i++)
        text += std::isalnum(reply.value[i])
                    ? Format("{:c}", reply.value[i])
                    : Format("\\x{:02x}", reply.value[i]);
    return text + (reply.value.size() > 12 ? "...'" : "'");
}

StudentQuorum::StudentQuorum(Trial &t, const std::vector<node_id> &voters,
                             size_t needed)
    : StudentObject(t, "quorum", "quorum")
{
    const json &answer = t.Host().Call(
        OpenText(Name(), voters, voters.size(), needed), "quorum_open",
        OpenArguments(handle_, voters, voters.size(), needed));

    t.ExpectCode(DYN_OK, RecordCode(t, answer),
                 "quorum_open with valid arguments");
    t.Expect(AnswerBool(answer, 1), "quorum_open stores a quorum in *quorum",
             "DYN_OK, but *quorum is still NULL");
    CloseAtEnd();
}

int StudentQuorum::Vote(node_id voter, bool yes)
{
    return Code("quorum_vote({}, node {}, {})", {*this, voter, YesOrNo(yes)});
}

int StudentQuorum::Decision()
{
    const json &answer = Call("quorum_decision({})", {*this});
    const int decision = AnswerCode(answer, 0);

    t_->Host().Answered(decision < 0 ? CodeText(decision)
                                     : ShowDecision(decision));
    return decision;
}

uint64_t StudentQuorum::Count(bool yes)
{
    return Number("quorum_count({}, {})", {*this, YesOrNo(yes)});
}

uint64_t StudentQuorum::Silent(size_t capacity, std::vector<node_id> *nodes)
{
    const json &answer =
        Call("quorum_silent({}, capacity {})", {*this, capacity});
    const uint64_t count = AnswerUint(answer, 0);

    *nodes = AnswerNodes(answer, 1);
    t_->Host().Answered(Format("{}, {}", count, ShowList(*nodes, 20)));
    return count;
}

int StudentOpenQuorum(Trial &t, const std::vector<node_id> &voters,
                      uint64_t count, uint64_t needed)
{
    const int handle = t.NextHandle();
    const std::string name = Format("quorum {}", handle);
    const json &answer =
        t.Host().Call(OpenText(name, voters, count, needed), "quorum_open",
                      OpenArguments(handle, voters, count, needed));
    const int code = ParseCreateReply(t, answer, "quorum_open", "*quorum");

    if (code == DYN_OK) {
        CallStudent(t, "quorum_close({})", {{name, handle}});
        t.Host().Answered("done");
    }
    return code;
}

int StudentFacts(Trial &t, const quorum_sizes &sizes, Facts *facts)
{
    const json &answer =
        t.Host().Call("quorum_facts(" + Show(sizes) + ")", "quorum_facts",
                      json::array({sizes.n, sizes.r, sizes.w, sizes.f, 0}));
    const int code = RecordCode(t, answer);

    *facts = {};
    ExpectUntouched(t, code, AnswerBool(answer, 9), "quorum_facts");
    if (code != DYN_OK)
        return code;
    facts->read_write_shared = AnswerUint32(t, answer, 1);
    facts->read_read_shared = AnswerUint32(t, answer, 2);
    facts->write_write_shared = AnswerUint32(t, answer, 3);
    facts->read_survives = AnswerUint32(t, answer, 4);
    facts->write_survives = AnswerUint32(t, answer, 5);
    facts->register_survives = AnswerUint32(t, answer, 6);
    facts->masking_safe = AnswerFlag(t, answer, 7, "masking_safe");
    facts->masking_live = AnswerFlag(t, answer, 8, "masking_live");
    return code;
}

Facts StudentFacts(Trial &t, const quorum_sizes &sizes)
{
    Facts facts;

    t.ExpectCode(DYN_OK, StudentFacts(t, sizes, &facts),
                 "quorum_facts with valid sizes");
    return facts;
}

int StudentChoose(Trial &t, const std::vector<RegisterReply> &replies,
                  uint32_t f, uint64_t *chosen)
{
    const int code = CallMasking(t, "masking_choose", replies, f, chosen);

    if (code == DYN_OK)
        t.Expect(*chosen < replies.size(), "*chosen is the index of a reply",
                 Format("index {} of {} replies", *chosen, replies.size()));
    return code;
}

int StudentCounter(Trial &t, const std::vector<RegisterReply> &replies,
                   uint32_t f, uint64_t *counter)
{
    return CallMasking(t, "masking_counter", replies, f, counter);
}

int StudentSize(Trial &t, uint32_t n, uint32_t f, uint32_t *size)
{
    const json &answer =
        CallStudent(t, "masking_size(N {}, f {})", {n, f, kNotNull});
    uint64_t number;
    const int code = OneNumber(t, answer, "masking_size", &number);

    *size = static_cast<uint32_t>(number);
    return code;
}

void ExpectQuorumNullsRefused(Trial &t)
{
    const StudentQuorum quorum(t, {1, 2}, 1);

    CloseNull(t, "quorum");
    ExpectNullsRefused(
        t, {{"quorum_open(NULL, ...)", {nullptr, json::array({1, 2}), 2, 1}},
            {"quorum_open(&quorum, NULL, 2, 1)", {0, nullptr, 2, 1}},
            {"quorum_vote(NULL, node 1, yes)", {nullptr, 1, 1}},
            {"quorum_decision(NULL)", {nullptr}},
            {"quorum_count(NULL, yes)", {nullptr, 1}, NullCall::kCount},
            {"quorum_silent(NULL, ...)", {nullptr, 2}, NullCall::kCount},
            {"quorum_silent(quorum, NULL, capacity 1)",
             {quorum.Handle(), nullptr},
             NullCall::kCount},
            {"quorum_facts(NULL, &facts)", {nullptr, 1, 1, 0, 0}},
            {"quorum_facts(&sizes, NULL)", {3, 2, 2, 0, 1}}});
}

void ExpectMaskingNullsRefused(Trial &t)
{
    const json none = json::array();

    ExpectNullsRefused(t,
                       {{"masking_choose(NULL, 2, ...)", {nullptr, 2, 0, 0}},
                        {"masking_choose(..., NULL)", {none, 0, 0, 1}},
                        {"masking_counter(NULL, 2, ...)", {nullptr, 2, 0, 0}},
                        {"masking_counter(NULL, 1, ...)", {nullptr, 1, 0, 0}},
                        {"masking_counter(..., NULL)", {none, 0, 0, 1}},
                        {"masking_size(5, 1, NULL)", {5, 1, 1}}});
}

} // namespace judge
