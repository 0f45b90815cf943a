#include "lab1-ring/student_nulls.h"

#include "judge/api/null_calls.h"
#include "judge/calls/host_reply.h"
#include "lab1-ring/ring_model.h"

#include <nlohmann/json.hpp>

namespace judge
{
namespace
{

struct Call {
    const char *text;
    int expected; // an error code or a count
};

// The order must match labs/lab1-ring/null_arguments.c.
const Call kCalls[] = {
    {"ring_open(NULL, ...)", DYN_EINVAL},
    {"ring_open(&ring, NULL)", DYN_EINVAL},
    {"ring_join(NULL, node 9, weight 1)", DYN_EINVAL},
    {"ring_join_at(NULL, node 9, ...)", DYN_EINVAL},
    {"ring_join_at(ring, node 9, tokens NULL, count 1)", DYN_EINVAL},
    {"ring_leave(NULL, node 9)", DYN_EINVAL},
    {"ring_members(NULL, ...)", 0},
    {"ring_members(ring, NULL, capacity 4)", 0},
    {"ring_lookup(NULL, ...)", DYN_EINVAL},
    {"ring_lookup(ring, position, NULL)", DYN_EINVAL},
    {"ring_preference_list(NULL, ...)", DYN_EINVAL},
    {"ring_preference_list(ring, position, n 1, NULL)", DYN_EINVAL},
    {"ring_successors(NULL, ...)", DYN_EINVAL},
    {"ring_successors(ring, ..., capacity 4, list NULL, &count)", DYN_EINVAL},
    {"ring_successors(ring, ..., capacity 4, list, count NULL)", DYN_EINVAL},
    {"ring_partition(NULL, ...)", DYN_EINVAL},
    {"ring_partition(ring, position, NULL)", DYN_EINVAL},
    {"ring_owner(NULL, ...)", DYN_EINVAL},
    {"ring_owner(ring, partition 0, NULL)", DYN_EINVAL},
    {"ring_encode(NULL, ...)", DYN_EINVAL},
    {"ring_encode(ring, bytes NULL, capacity 256, &length)", DYN_EINVAL},
    {"ring_encode(ring, bytes, capacity 256, length NULL)", DYN_EINVAL},
    {"ring_decode(NULL, ...)", DYN_EINVAL},
    {"ring_decode(&ring, bytes NULL, length 256)", DYN_EINVAL},
    {"ring_shares(NULL, ...)", DYN_EINVAL},
    {"ring_shares(ring, n 1, shares NULL, capacity 4)", DYN_EINVAL},
    {"ring_metadata(NULL)", 0},
    {"ring_moved(NULL, after, ...)", DYN_EINVAL},
    {"ring_moved(before, NULL, ...)", DYN_EINVAL},
    {"ring_moved(before, after, n 1, keys NULL, count 1, &moved)", DYN_EINVAL},
    {"ring_moved(before, after, n 1, keys, count 1, moved NULL)", DYN_EINVAL},
    {"load_efficiency(NULL, count 2)", 0},
    {"load_imbalance(NULL, count 2, 0)", 0},
    {"ring_members(ring, NULL, capacity 0)", 2},
    {"ring_successors(ring, ..., capacity 0, list NULL, &count)", DYN_OK},
    {"ring_shares(ring with 2 members, n 1, shares NULL, capacity 0)",
     DYN_ERANGE},
    {"ring_moved(before, after, n 1, keys NULL, count 0, &moved)", DYN_OK},
    {"ring_decode(&ring, bytes NULL, length 0)", DYN_ECORRUPT},
    {"load_efficiency(NULL, count 0) == 1", 1},
    {"load_imbalance(NULL, count 0, 0)", 0},
};

bool IsPartitionFunction(const Call &call)
{
    const std::string text = call.text;

    for (const char *name :
         {"ring_partition(", "ring_owner(", "ring_encode(", "ring_decode("})
        if (text.starts_with(name))
            return true;
    return false;
}

void MakeCalls(Trial &t, const StudentRing &ring, bool partition_functions)
{
    uint64_t number = 0;

    for (const Call &call : kCalls) {
        const uint64_t called = number++;

        if (IsPartitionFunction(call) != partition_functions)
            continue;
        const int seen = AnswerCode(
            t.Host().Call(
                call.text, "ring_null",
                nlohmann::json::array({called, ring.Handle(), ring.Handle()})),
            0);

        t.Host().Answered(seen < 0 ? dyn_error_name(seen)
                                   : std::to_string(seen));
        if (call.expected < 0 || seen < 0)
            t.ExpectCode(call.expected, seen, call.text);
        else
            t.Expect(seen == call.expected,
                     Format("{} returns {}", call.text, call.expected),
                     std::to_string(seen));
    }
}

} // namespace

void ExpectNullsRefused(Trial &t, bool partition_functions)
{
    StudentRing ring(t, partition_functions ? Partitions(4) : Tokens(1));

    for (const node_id node : {1, 2})
        t.ExpectCode(DYN_OK, ring.Join(node, 1), "ring_join");
    CloseNull(t, "ring");
    MakeCalls(t, ring, partition_functions);
}

} // namespace judge
