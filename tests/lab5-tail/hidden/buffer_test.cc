// buffer_test.cc: hidden graded tests for buffer.h.
#include "lab5-tail/buffer_model.h"

namespace judge
{
namespace
{

// ---- Part E ----

GRADED_TEST(
    Buffer, HandlesBinaryKeysAndValues,
    "Keys and values may contain arbitrary bytes and may have any length "
    "that buffer.h allows.")
{
    CheckedBuffer buffer(t, /*capacity=*/9);
    const std::string zeros(3, '\0');

    for (const std::string &key :
         {std::string(), std::string("a"), std::string("a\0b", 3),
          std::string("a\0c", 3), zeros, zeros.substr(1),
          std::string(256, 'k')})
        buffer.Put(key, key + zeros);
    buffer.Put("empty", "");
    buffer.Put("large", std::string(100000, '\xff'), /*durable=*/true);
    buffer.Get("");
    buffer.Get("a");
    buffer.Get(std::string("a\0b", 3));
    buffer.Get(zeros);
    buffer.Get("empty");
    while (buffer.Next())
        buffer.Written();
    buffer.Answer();
}

GRADED_TEST(Buffer, SupportsLargeCapacity,
            "A buffer can hold thousands of objects, and rejects new keys "
            "once it is full.")
{
    const uint32_t capacity = 2000;
    CheckedBuffer buffer(t, capacity);

    for (uint32_t i = 0; i < capacity; i++)
        buffer.Put(Format("key {}", i), "v", i % 500 == 7);
    buffer.Put("one more", "v");
    buffer.AtRisk();
    for (int i = 0; i < 12; i++)
        buffer.WriteOne();
    buffer.Put("one more", "v");
    buffer.Get("key 1999");
}

GRADED_TEST(BufferDurable, HandlesManyPendingPuts,
            "Any number of durable puts of one key can wait for the same "
            "write, and are all acknowledged.")
{
    CheckedBuffer buffer(t, /*capacity=*/3);

    for (int i = 0; i < 300; i++)
        buffer.Put(i % 3 == 0 ? "a" : "b", std::to_string(i), i % 2 == 0);
    buffer.Next();
    for (int i = 0; i < 100; i++)
        buffer.Put("a", std::to_string(i), /*durable=*/true);
    buffer.Written();
    buffer.Answer();
    buffer.WriteOne();
    buffer.WriteOne();
}

// Catches a put number or an object's age that overflows.
GRADED_TEST(Buffer, IsFairAtAnyAge,
            "The limits on the order of writes still hold after thousands of "
            "puts.")
{
    CheckedBuffer buffer(t, /*capacity=*/2);

    // Both keys are dirty whenever a write starts.
    for (uint64_t i = 0; i < 1200; i++) {
        buffer.Put("a", std::to_string(i), /*durable=*/i % 50 == 0);
        buffer.Put("b", std::to_string(i));
        buffer.WriteOne();
    }
}

} // namespace
} // namespace judge
