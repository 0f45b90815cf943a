// student_buffer.h: buffer.h as a test sees it, with the student's code far away.
#pragma once

#include "harness/api/student_object.h"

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

class StudentBuffer : public StudentThing
{
  public:
    // buffer_open, which must succeed.
    StudentBuffer(Trial &t, uint32_t most);
    // The code of buffer_open, which need not.
    static int Open(Trial &t, uint32_t most,
                    std::optional<StudentBuffer> *buffer = nullptr);

    int Put(const Stored &object, bool durable, uint64_t *put);
    // nullopt: DYN_ENOENT. Anything else these must not return.
    std::optional<std::string> Get(const std::string &key) const;
    std::optional<Stored> Next();
    std::optional<uint64_t> Answer();
    // What was lent for a write must still be there when it ends.
    int Written();
    uint64_t AtRisk() const;

  private:
    struct Unmade {
    };
    StudentBuffer(Trial &t, Unmade) : StudentThing(t, "buffer", "buffer")
    {
    }
    int OpenWith(uint32_t most);

    std::optional<Stored> writing_;
};

void ExpectBufferNullsRefused(Trial &t);

} // namespace judge
