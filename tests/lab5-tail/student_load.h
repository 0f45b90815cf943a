// student_load.h: test-side proxy for load.h. The student's code runs in the
// host process.
#pragma once

#include "lab5-tail/student_histogram.h"

extern "C" {
#include "dynamo/load.h"
}

#include <cstdint>
#include <optional>
#include <string>

namespace judge
{

struct Departure {
    uint64_t request;
    uint32_t connection;
};

class StudentLoad : public StudentObject
{
  public:
    // Calls load_open and fails the test unless it succeeds.
    StudentLoad(Trial &t, const load_config &config);
    // Calls load_open and returns its result code.
    static int Open(Trial &t, const load_config &config,
                    std::optional<StudentLoad> *load = nullptr);

    int Due(uint64_t now_us, Departure *request);
    // These methods return nullopt for DYN_ENOENT. Any other error fails the
    // test.
    std::optional<Departure> Due(uint64_t now_us);
    std::optional<uint64_t> Next() const;
    int Answered(uint32_t connection, uint64_t now_us);
    uint64_t Late(uint64_t now_us) const;
    StudentHistogram Latency() const;
    StudentHistogram Service() const;

  private:
    StudentLoad(Trial &t, Unopened) : StudentObject(t, "load", "load")
    {
    }
    int OpenWith(const load_config &config);
};

void ExpectLoadNullsRefused(Trial &t);

} // namespace judge
