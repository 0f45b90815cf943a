// student_admission.h: test-side proxy for admission.h. The student's code runs
// in the host process.
#pragma once

#include "lab5-tail/student_histogram.h"

extern "C" {
#include "dynamo/admission.h"
}

#include <cstdint>
#include <optional>

namespace judge
{

class StudentAdmission : public StudentObject
{
  public:
    // Calls admission_open and fails the test unless it succeeds.
    StudentAdmission(Trial &t, const admission_config &config);
    // Calls admission_open and returns its result code.
    static int Open(Trial &t, const admission_config &config,
                    std::optional<StudentAdmission> *admission = nullptr);

    int Note(uint64_t now_us, uint64_t us);
    int Take(uint64_t now_us);
    int Slices(uint64_t now_us, uint32_t *slices);

  private:
    StudentAdmission(Trial &t, Unopened)
        : StudentObject(t, "admission", "admission")
    {
    }
    int OpenWith(const admission_config &config);
};

void ExpectAdmissionNullsRefused(Trial &t);

} // namespace judge
