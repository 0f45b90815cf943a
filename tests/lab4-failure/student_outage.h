// student_outage.h: test-side proxy for outage.h. The student's code runs in
// the host process.
#pragma once

#include "judge/api/student_object.h"
#include "lab4-failure/outage_model.h"

namespace judge
{

class StudentOutage : public StudentObject
{
  public:
    // Calls outage_open and fails the test unless it succeeds.
    explicit StudentOutage(Trial &t);

    // Makes all calls of one tick. Fails the test if a call returns an error or
    // an invalid list of nodes.
    OutageMessages Tick(const OutageTick &tick);

  private:
    void ExpectOk(int code, const char *function);
    // Reads the count and the nodes at index *at of `answer`, and advances *at.
    std::vector<node_id> ReadChosen(const nlohmann::json &answer, size_t *at,
                                    const char *function);
};

} // namespace judge
