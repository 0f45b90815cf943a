// buffer_public_test.cc: public graded tests for buffer.h.
#include "judge/api/contract_checks.h"
#include "judge/api/step_mix.h"
#include "lab5-tail/buffer_model.h"
#include "lab5-tail/buffered_node_fixture.h"

namespace judge
{
namespace
{

// ---- Part E ----

GRADED_TEST(Buffer, ServesUnflushedValues,
            "The latest value of a key stays in the buffer until it is on "
            "disk.")
{
    CheckedBuffer buffer(t, /*capacity=*/4);

    buffer.Get("tea");
    buffer.Next();
    buffer.Put("tea", "green");
    buffer.Put("pot", "blue");
    buffer.Get("tea");
    buffer.Next();
    buffer.Get("tea");
    buffer.Next(); // a write is already in progress
    buffer.Written();
    buffer.Get("tea");
    buffer.Get("pot");
    buffer.WriteOne();
    buffer.Next();
    buffer.Get("pot");
    buffer.Put("tea", "black");
    buffer.Get("tea");
}

GRADED_TEST(Buffer, RetainsPutDuringFlush,
            "If a key is put again while its older value is being written, "
            "the new value stays in the buffer after that write finishes.")
{
    CheckedBuffer buffer(t, /*capacity=*/4);

    buffer.Put("tea", "green");
    buffer.Next();
    buffer.Put("tea", "black");
    buffer.Put("tea", "white");
    buffer.Get("tea");
    buffer.Written();
    t.Guards(Harm::StaleRead); // the disk holds only "green"
    buffer.Get("tea");
    t.Guards(Harm::None);
    buffer.WriteOne();
    buffer.Get("tea");
    buffer.Next();
}

GRADED_TEST(Buffer, UsesOneSlotPerKey,
            "A key occupies one slot and is written once, no matter how "
            "often it is put. A full buffer accepts puts only for keys that "
            "it already holds.")
{
    CheckedBuffer buffer(t, /*capacity=*/2);

    for (const char *value : {"1", "2", "3"})
        buffer.Put("tea", value);
    buffer.Put("pot", "4");
    buffer.Put("cup", "5");
    buffer.Put("tea", "6");
    buffer.Next();
    buffer.Put("cup", "7"); // no slot is free until the write finishes
    buffer.Written();
    buffer.Put("cup", "8");
    buffer.Put("tea", "9");
    while (buffer.Next())
        buffer.Written();
}

GRADED_TEST(BufferWrites, NoStarvation,
            "No dirty object starves, no matter how often it or other "
            "objects are put.")
{
    // Puts are durable in no round, in the first round, or in all rounds.
    for (const int durable_rounds : {0, 1, 20})
        for (const std::string hot : {"a", "c", "abc", "cba"}) {
            CheckedBuffer buffer(t, /*capacity=*/3);

            for (const char *key : {"a", "b", "c"})
                buffer.Put(key, "old", durable_rounds > 1);
            for (int round = 0; round < 20; round++) {
                for (const char key : hot)
                    buffer.Put({key}, std::to_string(round),
                               round < durable_rounds);
                buffer.Written();
                buffer.Next();
            }
        }
}

GRADED_TEST(BufferDurable, AcknowledgesOnlyAfterFlush,
            "A durable put is acknowledged only when its value, or a later "
            "value of the same key, is on disk.")
{
    CheckedBuffer buffer(t, /*capacity=*/9);

    buffer.Put("tea", "green", /*durable=*/true);
    buffer.Answer();
    buffer.Next();
    buffer.Answer();
    buffer.Put("tea", "black", /*durable=*/true); // after the write started
    buffer.Put("tea", "white");
    buffer.Written();
    buffer.Answer();
    buffer.Answer();
    buffer.Next();
    buffer.Written();
    buffer.Answer();
    buffer.Answer();
}

GRADED_TEST(BufferDurable, PrioritizesDurablePuts,
            "While durable puts are waiting, their objects get at least "
            "every second write.")
{
    CheckedBuffer buffer(t, /*capacity=*/12);

    for (const char key : std::string("abcdefghijk"))
        buffer.Put({key}, "1", key == 'f');
    buffer.Put("f", "2"); // the durable put is still waiting
    buffer.Put("h", "2", /*durable=*/true);
    for (int i = 0; i < 5; i++)
        buffer.WriteOne();
}

GRADED_TEST(BufferRisk, CountsAcknowledgedUnflushedObjects,
            "buffer_at_risk counts the objects for which a crash would lose "
            "an acknowledged put.")
{
    CheckedBuffer buffer(t, /*capacity=*/9);

    buffer.AtRisk();
    buffer.Put("a", "1");
    buffer.Put("a", "2");
    buffer.Put("b", "1", /*durable=*/true);
    buffer.AtRisk();
    buffer.Next();
    buffer.AtRisk();
    buffer.Put("b", "2");
    buffer.AtRisk();
    buffer.Written();
    buffer.AtRisk();
    buffer.Next();
    buffer.Put("a", "3", /*durable=*/true);
    buffer.AtRisk();
    buffer.Written();
    buffer.AtRisk();
    buffer.Next();
    buffer.Put("b", "4");
    buffer.Written();
    buffer.AtRisk();
    buffer.WriteOne();
    buffer.AtRisk();
    buffer.Put("c", "1");
    // Neither put is on disk, and the first has been acknowledged.
    buffer.Put("c", "2", /*durable=*/true);
    buffer.AtRisk();
    buffer.Put("d", "1", /*durable=*/true);
    buffer.AtRisk();
    buffer.Put("d", "1"); // the same value, but acknowledged immediately
    buffer.AtRisk();
}

// Chooses from a few short strings, which may be empty, be prefixes of each
// other, or differ only after a zero byte.
std::string ChooseBytes(Trial &t)
{
    const std::string choices[] = {"a", "b",         "ab",
                                   "",  {"a\0b", 3}, {"a\0c", 3}};

    return choices[t.Choose(6)];
}

// Chooses a value for a put. Values sometimes repeat, which catches a buffer
// that skips such puts incorrectly.
std::string ChooseValue(Trial &t, uint64_t step)
{
    return t.Choose(3) < 2 ? std::to_string(step) : ChooseBytes(t);
}

// Chooses the keys for one history. With few keys, puts often meet a write.
std::vector<std::string> ChooseKeys(Trial &t)
{
    std::vector<std::string> keys(t.Between(1, 7));

    for (std::string &key : keys)
        key = ChooseBytes(t);
    return keys;
}

GRADED_PROPERTY(BufferCrash, PreservesDurablePuts, 60,
                "After a crash at any point, the disk holds every "
                "acknowledged durable put, or a later put of the same key. "
                "Without a crash, every put is acknowledged, can be read and "
                "reaches the disk.")
{
    BufferedNode node(t, static_cast<uint32_t>(5 - t.Choose(5)));
    const std::vector<std::string> keys = ChooseKeys(t);
    uint64_t puts = 0;
    const auto put = [&](bool durable) {
        const std::string &key = ChooseFrom(t, keys);

        puts += t.Choose(2); // a client may retry its put
        node.Put(key, ChooseValue(t, puts), durable);
    };
    const auto start = [&] { node.StartWrite(); };
    const auto read = [&] { node.Read(ChooseFrom(t, keys)); };

    RunRandomSteps(t, 100,
                   {[&] { put(/*durable=*/false); },
                    [&] { put(/*durable=*/true); }, start, start,
                    [&] { node.FinishWrite(); }, [&] { node.Acknowledge(); },
                    read, read});
    node.Drain();
}

// Catches fixed-size keys, values, queues and counters, and hash tables that
// confuse or drop entries.
GRADED_TEST(BufferCrash, LosesNothingUnderLoad,
            "No acknowledged put is lost or hidden, even with long keys and "
            "values, hundreds of objects, and hundreds of waiting puts.")
{
    BufferedNode node(t, /*capacity=*/300);
    const std::string prefix(300, 'k'), large(70000, 'v');
    const auto key = [](int i) { return Format("key {}", i % 310); };

    node.Put(prefix + "1", large + "1", /*durable=*/true);
    node.Put(prefix + "2", large + "2");
    node.Put(prefix + "2", large + "3");
    node.Read(prefix + "1");
    node.Read(prefix + "2");
    node.Drain();
    // Overfill the buffer while the disk is stalled.
    node.Put(key(0), "first", /*durable=*/true);
    node.StartWrite();
    for (int i = 0; i < 320; i++)
        node.Put(key(i), std::to_string(i), i % 8 > 0);
    // Keep putting while the disk catches up.
    for (int i = 0; i < 150; i++) {
        node.FinishWrite();
        node.StartWrite();
        node.Acknowledge();
        node.StartWrite(); // must do nothing, because the disk is busy
        node.Put(key(7 * i), std::to_string(-i), i % 2 == 0);
        node.Read(key(309 - 2 * i));
    }
    node.Drain();
}

GRADED_PROPERTY(Buffer, RandomOperations, 50,
                "For any sequence of calls, the buffer returns and writes the "
                "latest values, acknowledges durable puts and counts the "
                "objects at risk.")
{
    CheckedBuffer buffer(t, static_cast<uint32_t>(5 - t.Choose(5)));
    const std::vector<std::string> keys = ChooseKeys(t);
    uint64_t puts = 0;
    const auto put = [&](bool durable) {
        buffer.Put(ChooseFrom(t, keys), std::to_string(++puts), durable);
    };

    RunRandomSteps(t, 130,
                   {[&] { put(/*durable=*/false); },
                    [&] { put(/*durable=*/true); },
                    [&] { buffer.Get(ChooseFrom(t, keys)); },
                    [&] { buffer.Next(); }, [&] { buffer.Written(); },
                    [&] { buffer.Answer(); }, [&] { buffer.AtRisk(); }});
    buffer.AtRisk();
    // Close half of the buffers while they are still busy.
    if (t.Choose(2) == 1)
        for (size_t i = 0; i <= keys.size(); i++)
            buffer.WriteOne();
}

GRADED_TEST(BufferInput, RejectsInvalidArguments,
            "NULL pointers and out-of-range values are rejected with "
            "DYN_EINVAL and change nothing.")
{
    for (const uint32_t capacity : {0, BUFFER_OBJECTS_MAX + 1})
        t.ExpectCode(DYN_EINVAL, StudentBuffer::Open(t, capacity),
                     "buffer_open");
    // A capacity of 2^16 + 1 must not be truncated to 1.
    for (const uint32_t capacity : {65537, int{BUFFER_OBJECTS_MAX}}) {
        CheckedBuffer largest(t, capacity);

        largest.Put("tea", "green");
        largest.Put("pot", "blue");
        t.ExpectCode(DYN_ENOENT, largest.seen.Written(),
                     "buffer_written with no write in progress");
    }
    ExpectBufferNullsRefused(t);
}

} // namespace
} // namespace judge
