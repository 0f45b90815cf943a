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
            "The last value of a key stays in the buffer until it is on disk, "
            "and is then removed.")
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
            "A value that is put while an older one of its key is being "
            "written stays in the buffer when that write ends.")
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
            "A key takes one place and is written once, however often it is "
            "put. A full buffer accepts only keys that it has already.")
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
            "The object that has waited the longest is written first, however "
            "often it was put since.")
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
            "A durable put is answered when its value is on the disk, or a "
            "later one of its key, and not before.")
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
            "Objects with a new durable put are written before all others.")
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
            "buffer_at_risk counts the objects that would lose an answered put "
            "in a crash, because it is only in the buffer.")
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
                "After a crash at any moment, the disk has every durable put "
                "that was answered, or a later one of its key. Exactly the "
                "objects that were at risk have lost an answered put.")
{
    StudentBuffer buffer(t, 4);
    // Each map holds a put number plus one for each key, so that 0 means none.
    std::map<std::string, uint64_t> disk, promised, answered;
    std::vector<std::string> keys; // the key of each put, by put number
    std::optional<Stored> writing;
    const auto raise = [](uint64_t *number, uint64_t to) {
        *number = std::max(*number, to);
    };

    for (uint64_t steps = t.Choose(40); steps > 0; steps--) {
        const uint64_t what = t.Choose(6);

        if (what < 3) {
            const std::string key(1, static_cast<char>('a' + t.Choose(4)));
            const bool durable = t.Choose(2) == 1;
            uint64_t put = 0;

            t.ExpectCode(DYN_OK,
                         buffer.Put({key, std::to_string(keys.size() + 1)},
                                    durable, &put),
                         "buffer_put");
            keys.push_back(key);
            if (!durable)
                raise(&answered[key], keys.size());
        } else if (what == 3 && !writing) {
            writing = buffer.Next();
        } else if (what == 4 && writing) {
            t.ExpectCode(DYN_OK, buffer.Written(), "buffer_written");
            uint64_t value = 0;
            for (const char digit : writing->value.substr(0, 9))
                value = 10 * value + static_cast<uint64_t>(digit - '0');
            t.Expect(value >= 1 && value <= keys.size() &&
                         keys[value - 1] == writing->key,
                     "that the written value is that of a put of \"" +
                         writing->key + "\"",
                     "\"" + writing->value + "\"");
            disk[writing->key] = value;
            writing.reset();
        } else if (what == 5) {
            const std::optional<uint64_t> put = buffer.Answer();

            t.Expect(!put || *put < keys.size(), "a put that there was",
                     "put " + std::to_string(put.value_or(0)));
            if (put)
                raise(&promised[keys[*put]], *put + 1);
        }
    }
    const uint64_t at_risk = buffer.AtRisk();
    uint64_t lost = 0;
    for (const auto &[key, number] : promised)
        t.Expect(disk[key] >= number,
                 "that the disk has put " + std::to_string(number - 1) +
                     " of " + ShowValue(key) +
                     ", which was durable and answered, or a later one",
                 disk[key] == 0 ? "no value of that key"
                                : "put " + std::to_string(disk[key] - 1));
    for (const auto &[key, number] : answered)
        lost += number > disk[key];
    t.Expect(at_risk == lost,
             std::to_string(lost) +
                 " at risk: so many objects had an answered put that the disk "
                 "has not when the node crashes now",
             std::to_string(at_risk));
}

GRADED_PROPERTY(Buffer, IsRightWhateverHappens, 60,
                "After any puts, reads, writes and answers, the buffer holds "
                "and writes exactly the objects that buffer.h defines.")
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
            "NULL pointers and numbers out of their ranges are refused with "
            "DYN_EINVAL, and nothing changes.")
{
    for (const uint32_t most : {0, BUFFER_OBJECTS_MAX + 1})
        t.ExpectCode(DYN_EINVAL, StudentBuffer::Open(t, most), "buffer_open");
    ExpectBufferNullsRefused(t);
}

} // namespace
} // namespace judge
