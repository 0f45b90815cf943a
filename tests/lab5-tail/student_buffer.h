// student_buffer.h: test-side proxy for buffer.h. The student's code runs in
// the host process.
#pragma once

#include "judge/api/student_object.h"

extern "C" {
#include "dynamo/buffer.h"
}

#include <cstdint>
#include <optional>
#include <string>

namespace judge
{

struct Stored {
    std::string key, value;
};

class StudentBuffer : public StudentObject
{
  public:
    // Calls buffer_open and fails the test unless it succeeds.
    StudentBuffer(Trial &t, uint32_t capacity);
    // Calls buffer_open and returns its result code.
    static int Open(Trial &t, uint32_t capacity,
                    std::optional<StudentBuffer> *buffer = nullptr);

    int Put(const Stored &object, bool durable, uint64_t *put);
    // These methods return nullopt for DYN_ENOENT. Any other error fails the
    // test.
    std::optional<std::string> Get(const std::string &key) const;
    std::optional<uint64_t> Answer();
    // Sets *object only on success.
    int Next(Stored *object);
    // Calls buffer_written, and checks that the key and value returned by
    // buffer_next stayed unchanged until this call.
    int Written();
    uint64_t AtRisk() const;

  private:
    StudentBuffer(Trial &t, Unopened) : StudentObject(t, "buffer", "buffer")
    {
    }
    int OpenWith(uint32_t capacity);

    std::optional<Stored> writing_;
};

void ExpectBufferNullsRefused(Trial &t);

} // namespace judge
