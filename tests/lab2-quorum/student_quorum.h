// student_quorum.h: test-side proxies for quorum.h and the standalone functions
// in masking.h. The student's code runs in the host process.
#pragma once

#include "judge/api/student_object.h"
#include "judge/support/contract.h"

extern "C" {
#include "dynamo/masking.h"
#include "dynamo/quorum.h"
#include "dynamo/register.h"
}

#include <string>
#include <vector>

namespace judge
{

// `struct` is required because a function is also named quorum_facts.
using Facts = struct ::quorum_facts;

// Formats a decision as a constant such as "QUORUM_REACHED", an error name, or
// a number.
std::string ShowDecision(int decision);
std::string Show(const quorum_sizes &sizes); // "N 3, R 2, W 2, f 0"

// A quorum in the host process. It is closed when the trial ends. Each method
// calls the corresponding function in quorum.h.
class StudentQuorum : public StudentObject
{
  public:
    // Calls quorum_open, which must succeed.
    StudentQuorum(Trial &t, const std::vector<node_id> &voters, size_t needed);

    int Vote(node_id voter, bool yes);
    int Decision();
    uint64_t Count(bool yes);
    uint64_t Silent(size_t capacity, std::vector<node_id> *nodes);
};

// Calls quorum_open with possibly invalid arguments, closes the quorum
// immediately, and returns the error code.
int StudentOpenQuorum(Trial &t, const std::vector<node_id> &voters,
                      uint64_t count, uint64_t needed);

int StudentFacts(Trial &t, const quorum_sizes &sizes, Facts *facts);
Facts StudentFacts(Trial &t, const quorum_sizes &sizes);

// The reply of one replica.
struct RegisterReply {
    node_id from = 0;
    version at = {0, 0};
    std::vector<uint8_t> value;
};

std::string Show(const RegisterReply &reply); // "node 3: 7.1 'ab'"

int StudentChoose(Trial &t, const std::vector<RegisterReply> &replies,
                  uint32_t f, uint64_t *chosen);
int StudentCounter(Trial &t, const std::vector<RegisterReply> &replies,
                   uint32_t f, uint64_t *counter);
int StudentSize(Trial &t, uint32_t n, uint32_t f, uint32_t *size);

void ExpectQuorumNullsRefused(Trial &t);
void ExpectMaskingNullsRefused(Trial &t);

} // namespace judge
