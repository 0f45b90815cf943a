// buffer_public_test.cc: public graded tests for buffer.h.
#include "harness/api/contract_checks.h"
#include "lab5-tail/buffer_model.h"

#include <map>

namespace judge
{
namespace
{

// ---- Part E ----

GRADED_TEST(Buffer, HasWhatWasPutUntilTheDiskHasIt,
            "The latest value of a key stays in the buffer until it is on "
            "disk, and is then removed.")
{
    BufferTwin buffer(t, 4);

    buffer.Get("tea");
    buffer.Next();
    buffer.Written();
    buffer.Put("tea", "green");
    buffer.Put("pot", "blue");
    buffer.Get("tea");
    buffer.Next();
    buffer.Get("tea");
    buffer.Next(); // a write is already in progress
    buffer.Written();
    buffer.Get("tea");
    buffer.Get("pot");
    buffer.Written();
    buffer.WriteOne();
    buffer.Next();
    buffer.Get("pot");
    buffer.Put("tea", "black");
    buffer.Get("tea");
}

GRADED_TEST(Buffer, KeepsWhatIsPutWhileItIsWritten,
            "If a key is put again while its older value is being written, "
            "the new value stays in the buffer after that write finishes.")
{
    BufferTwin buffer(t, 4);

    buffer.Put("tea", "green");
    buffer.Next();
    buffer.Put("tea", "black");
    buffer.Put("tea", "white");
    buffer.Get("tea");
    buffer.Written();
    buffer.Get("tea");
    buffer.WriteOne();
    buffer.Get("tea");
    buffer.Next();
}

GRADED_TEST(Buffer, GivesAKeyOnePlace,
            "A key occupies one slot and is written once, no matter how "
            "often it is put. A full buffer accepts puts only for keys that "
            "it already holds.")
{
    BufferTwin buffer(t, 2);

    for (const char *value : {"1", "2", "3"})
        buffer.Put("tea", value);
    buffer.Put("pot", "4");
    buffer.Put("cup", "5");
    buffer.Put("tea", "6");
    buffer.Next();
    buffer.Put("cup", "7"); // "tea" keeps its slot until the write finishes
    buffer.Written();
    buffer.Put("cup", "8");
    buffer.Put("tea", "9");
    while (buffer.Next())
        buffer.Written();
}

GRADED_TEST(BufferWrites, BeginWithTheOldest,
            "The object that has been dirty the longest is written first, no "
            "matter how often it has been put since.")
{
    BufferTwin buffer(t, 9);

    for (const char *key : {"a", "b", "c", "a", "d", "b"})
        buffer.Put(key, "1");
    buffer.Next();
    buffer.Put("a", "2"); // dirty again, so it goes to the back of the queue
    buffer.Put("b", "2");
    buffer.Written();
    for (int i = 0; i < 5; i++)
        buffer.WriteOne();
}

GRADED_TEST(BufferDurable, IsAnsweredWhenTheDiskHasIt,
            "A durable put is acknowledged only when its value, or a later "
            "value of the same key, is on disk.")
{
    BufferTwin buffer(t, 9);

    buffer.Put("tea", "green", true);
    buffer.Answer();
    buffer.Next();
    buffer.Answer();
    buffer.Put("tea", "black", true); // after the write started
    buffer.Put("tea", "white");
    buffer.Written();
    buffer.Answer();
    buffer.Answer();
    buffer.Next();
    buffer.Written();
    buffer.Answer();
    buffer.Answer();
}

GRADED_TEST(BufferDurable, GoesFirst,
            "Objects with a pending durable put are written before all other "
            "objects.")
{
    BufferTwin buffer(t, 9);

    buffer.Put("a", "1");
    buffer.Put("b", "1");
    buffer.Put("c", "1", true);
    buffer.Put("b", "2", true);
    buffer.Put("d", "1", true);
    buffer.Put("d", "2");
    buffer.Next();
    // This put is not durable, and the durable put of "b" is already being
    // written.
    buffer.Put("b", "3");
    for (int i = 0; i < 5; i++) {
        buffer.Written();
        buffer.Next();
    }
    // Several puts are ready, and must be acknowledged in order.
    while (buffer.Answer())
        continue;
}

GRADED_TEST(BufferRisk, IsWhatWasAnsweredAndIsNotOnTheDisk,
            "buffer_at_risk counts the objects for which a crash would lose "
            "an acknowledged put.")
{
    BufferTwin buffer(t, 9);

    buffer.AtRisk();
    buffer.Put("a", "1");
    buffer.Put("a", "2");
    buffer.Put("b", "1", true);
    buffer.AtRisk();
    buffer.Next();
    buffer.AtRisk();
    buffer.Put("b", "2");
    buffer.AtRisk();
    buffer.Written();
    buffer.AtRisk();
    buffer.Next();
    buffer.Put("a", "3", true);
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
    buffer.Put("c", "2", true);
    buffer.AtRisk();
    buffer.Put("d", "1", true);
    buffer.AtRisk();
    buffer.Put("d", "1"); // the same value, but acknowledged immediately
    buffer.AtRisk();
}

// The simulated disk contains exactly the values that buffer_next returned for
// completed writes.
GRADED_PROPERTY(BufferCrash, TakesNothingThatWasPromised, 60,
                "After a crash at any point, the disk holds every "
                "acknowledged durable put, or a later put of the same key. "
                "buffer_at_risk counts exactly the objects that lose an "
                "acknowledged put in the crash.")
{
    StudentBuffer buffer(t, 4);
    // Each map stores a put number plus one for each key, so that 0 can mean
    // "no put".
    std::map<std::string, uint64_t> disk, durable_acked, buffered_acked;
    std::vector<std::string> keys; // the key of each put, by put number
    std::optional<Stored> writing;
    const auto raise = [](uint64_t *number, uint64_t to) {
        *number = std::max(*number, to);
    };

    for (uint64_t steps = t.Choose(40); steps > 0; steps--) {
        const uint64_t action = t.Choose(6);

        if (action < 3) {
            const std::string key(1, static_cast<char>('a' + t.Choose(4)));
            const bool durable = t.Choose(2) == 1;
            uint64_t put = 0;

            t.ExpectCode(DYN_OK,
                         buffer.Put({key, std::to_string(keys.size() + 1)},
                                    durable, &put),
                         "buffer_put");
            keys.push_back(key);
            if (!durable)
                raise(&buffered_acked[key], keys.size());
        } else if (action == 3 && !writing) {
            writing = buffer.Next();
        } else if (action == 4 && writing) {
            t.ExpectCode(DYN_OK, buffer.Written(), "buffer_written");
            uint64_t value = 0;
            for (const char digit : writing->value.substr(0, 9))
                value = 10 * value + static_cast<uint64_t>(digit - '0');
            t.Expect(value >= 1 && value <= keys.size() &&
                         keys[value - 1] == writing->key,
                     "the value written to disk comes from a put of \"" +
                         writing->key + "\"",
                     "\"" + writing->value + "\"");
            disk[writing->key] = value;
            writing.reset();
        } else if (action == 5) {
            const std::optional<uint64_t> put = buffer.Answer();

            t.Expect(!put || *put < keys.size(),
                     "buffer_answer returns the number of an existing put",
                     "put " + std::to_string(put.value_or(0)));
            if (put)
                raise(&durable_acked[keys[*put]], *put + 1);
        }
    }
    const uint64_t at_risk = buffer.AtRisk();
    uint64_t lost = 0;
    for (const auto &[key, number] : durable_acked)
        t.Expect(disk[key] >= number,
                 "the disk holds put " + std::to_string(number - 1) + " of " +
                     ShowValue(key) +
                     " or a later put, because that durable put was "
                     "acknowledged",
                 disk[key] == 0 ? "the disk has no value for that key"
                                : "put " + std::to_string(disk[key] - 1));
    for (const auto &[key, number] : buffered_acked)
        lost += number > disk[key];
    t.Expect(at_risk == lost,
             std::to_string(lost) +
                 ", the number of objects that would lose an acknowledged "
                 "put if the node crashed now",
             std::to_string(at_risk));
}

GRADED_PROPERTY(Buffer, IsRightWhateverHappens, 60,
                "After any sequence of puts, gets, writes and "
                "acknowledgements, the buffer holds and writes exactly the "
                "objects that buffer.h specifies.")
{
    BufferTwin buffer(t, static_cast<uint32_t>(t.Between(1, 5)));

    for (uint64_t steps = t.Choose(60); steps > 0; steps--) {
        const std::string key(t.Choose(6), 'k');

        switch (t.Choose(8)) {
        case 0:
        case 1:
        case 2:
            buffer.Put(key, std::to_string(steps), t.Choose(2) == 1);
            break;
        case 3:
            buffer.Get(key);
            break;
        case 4:
            buffer.Next();
            break;
        case 5:
            buffer.Written();
            break;
        case 6:
            buffer.Answer();
            break;
        default:
            buffer.AtRisk();
        }
    }
}

GRADED_TEST(BufferInput, IsRefusedOutOfRange,
            "NULL pointers and out-of-range values are rejected with "
            "DYN_EINVAL and change nothing.")
{
    for (const uint32_t capacity : {0, BUFFER_OBJECTS_MAX + 1})
        t.ExpectCode(DYN_EINVAL, StudentBuffer::Open(t, capacity),
                     "buffer_open");
    ExpectBufferNullsRefused(t);
}

} // namespace
} // namespace judge
