// env_test.cc: tests how labs/framework/env records, applies and encodes the
// effects of handlers.
#include "judge/support/contract.h"
#include "judge/support/format.h"
#include "kit/slices.h"

extern "C" {
#include "env/effects_codec.h"
#include "store/memory.h"
#include "wire/wire.h"
}

#include <algorithm>
#include <climits>
#include <gtest/gtest.h>
#include <memory>
#include <set>
#include <string>
#include <vector>

namespace
{

using judge::Format;

// An in-memory store that starts to fail after a given number of calls.
struct FailingStore {
    store base;
    store *inner;
    int calls_left, error;
};

int Tick(store *s)
{
    auto *failing = reinterpret_cast<FailingStore *>(s);

    return failing->calls_left-- > 0 ? int(DYN_OK) : failing->error;
}
store *Inner(store *s)
{
    return reinterpret_cast<FailingStore *>(s)->inner;
}

const store_engine kFailing = {
    [](store *s, slice key, slice *value) {
        const int rv = Tick(s);
        return rv ? rv : Inner(s)->engine->get(Inner(s), key, value);
    },
    [](store *s, slice key, slice value) {
        const int rv = Tick(s);
        return rv ? rv : Inner(s)->engine->put(Inner(s), key, value);
    },
    [](store *s, slice key) {
        const int rv = Tick(s);
        return rv ? rv : Inner(s)->engine->remove(Inner(s), key);
    },
    [](store *s, slice after, slice *key, slice *value) {
        const int rv = Tick(s);
        return rv ? rv : Inner(s)->engine->next(Inner(s), after, key, value);
    },
    nullptr, // env never syncs
    nullptr,
    nullptr,
};

class Env : public testing::Test
{
  protected:
    Env()
    {
        env_begin(env_, 1000);
    }
    ~Env() override
    {
        env_close(env_);
        inner_->engine->close(inner_);
    }
    std::vector<effect> Recorded()
    {
        size_t count;
        const effect *effects = env_effects(env_, &count);

        return {effects, effects + count};
    }
    std::vector<effect_kind> Kinds()
    {
        std::vector<effect_kind> kinds;

        for (const effect &effect : Recorded())
            kinds.push_back(effect.kind);
        return kinds;
    }
    void Send(const std::string &key)
    {
        message sent = {};

        sent.kind = MESSAGE_READ;
        sent.operation = 1;
        sent.key = Slice(key);

        env_send(env_, 2, &sent);
    }
    int Put(const std::string &key, const std::string &value)
    {
        return env_put(env_, Slice(key), Slice(value));
    }
    std::string Get(const std::string &key)
    {
        slice value = Slice("untouched");
        const int rv = env_get(env_, Slice(key), &value);

        return rv == DYN_OK ? Text(value) : dyn_error_name(rv);
    }

    store *inner_ = store_memory();
    FailingStore failing_ = {{&kFailing, 0}, inner_, INT_MAX, DYN_EIO};
    env *env_ = env_open(&failing_.base, 7);
};

// ---- Recording ----

TEST_F(Env, RecordsEffectsInOrderWithTheirArguments)
{
    std::string key = "key", value = "value";
    slice values[] = {Slice(value)};
    message sent = {};
    const reply response = {DYN_OK, values, 1, {}};

    sent.kind = MESSAGE_STORE;
    sent.operation = 9;
    sent.key = Slice(key);
    sent.version = {4, 2};
    sent.value = Slice(value);

    env_send(env_, UINT32_MAX, &sent);
    EXPECT_EQ(env_put(env_, Slice(key), Slice(value)), DYN_OK);
    env_reply(env_, UINT64_MAX, &response);
    const timer_id timer = env_timer(env_, UINT64_MAX, INT_MIN, 77);
    env_cancel(env_, timer);
    EXPECT_EQ(env_delete(env_, Slice(key)), DYN_OK);
    env_note(env_, "%s has %d", "node", 3);
    key = "XXX", value = "XXXXX"; // the env must have copied its arguments

    const std::vector<effect> got = Recorded();
    ASSERT_EQ(Kinds(), (std::vector<effect_kind>{
                           EFFECT_SEND, EFFECT_PUT, EFFECT_REPLY, EFFECT_TIMER,
                           EFFECT_CANCEL, EFFECT_DELETE, EFFECT_NOTE}));
    message message;
    ASSERT_EQ(message_decode(&message, got[0].bytes), DYN_OK);
    EXPECT_EQ(got[0].to, UINT32_MAX);
    EXPECT_EQ(message.operation, 9u);
    EXPECT_EQ(Text(message.key) + Text(message.value), "keyvalue");
    EXPECT_EQ(Text(got[1].key) + Text(got[1].bytes), "keyvalue");
    std::vector<slice> buffer(REPLY_VALUES_MAX);
    reply reply;
    ASSERT_EQ(reply_decode(&reply, buffer.data(), got[2].bytes), DYN_OK);
    EXPECT_EQ(got[2].id, UINT64_MAX);
    EXPECT_EQ(Text(reply.values[0]), "value");
    EXPECT_EQ(got[3].id, timer);
    EXPECT_EQ(got[3].after_ms, UINT64_MAX);
    EXPECT_EQ(got[3].timer_kind, INT_MIN);
    EXPECT_EQ(got[3].arg, 77u);
    EXPECT_EQ(got[4].id, timer);
    EXPECT_EQ(Text(got[5].key), "key");
    EXPECT_EQ(Text(got[6].bytes), "node has 3");
    EXPECT_EQ(env_error(env_), DYN_OK);
}

// Earlier effects must stay valid as the buffer grows.
TEST_F(Env, EffectsSurviveBufferGrowth)
{
    for (int round = 0; round < 3; round++) {
        env_begin(env_, 0);
        for (int i = 0; i < 3000; i++)
            ASSERT_EQ(Put(Format("k{}", i),
                          std::string(size_t(i % 100 == 0 ? 20000 : i % 50),
                                      char('a' + i % 26))),
                      DYN_OK);
        const std::vector<effect> got = Recorded();
        ASSERT_EQ(got.size(), 3000u);
        for (int i = 0; i < 3000; i++) {
            EXPECT_EQ(Text(got[i].key), Format("k{}", i));
            EXPECT_EQ(Text(got[i].bytes),
                      std::string(size_t(i % 100 == 0 ? 20000 : i % 50),
                                  char('a' + i % 26)));
        }
    }
}

TEST_F(Env, BeginClearsTheEffects)
{
    Send("k");
    EXPECT_EQ(env_now_ms(env_), 1000u);
    env_begin(env_, 1001);
    EXPECT_TRUE(Recorded().empty());
    EXPECT_EQ(env_now_ms(env_), 1001u);
}

// Runtimes identify timers by ID, so an ID must never be reused.
TEST_F(Env, TimersAreNeverZeroAndNeverUsedTwice)
{
    std::set<timer_id> seen;

    for (int event = 0; event < 10; event++) {
        env_begin(env_, 0);
        for (int i = 0; i < 100; i++) {
            const timer_id id = env_timer(env_, 1, 0, 0);
            EXPECT_NE(id, 0u);
            EXPECT_TRUE(seen.insert(id).second) << id;
            if (i % 3 == 0)
                env_cancel(env_, id);
        }
    }
    env_begin(env_, 0);
    env_cancel(env_, 0);
    EXPECT_TRUE(Recorded().empty()) << "cancelling timer 0 must be a no-op";
}

TEST_F(Env, RandomNumbersDependOnlyOnTheSeed)
{
    env *same = env_open(inner_, 7), *other = env_open(inner_, 8);
    std::vector<uint64_t> a, b, c;

    for (int i = 0; i < 50; i++) {
        a.push_back(env_random(env_, 1000));
        b.push_back(env_random(same, 1000));
        c.push_back(env_random(other, 1000));
        EXPECT_LT(a.back(), 1000u);
    }
    EXPECT_EQ(a, b);
    EXPECT_NE(a, c);
    EXPECT_EQ(env_random(env_, 0), 0u);
    env_close(same);
    env_close(other);
}

TEST_F(Env, LongNotesAreTruncated)
{
    const std::string line(2 * NOTE_SIZE_MAX, 'x');

    env_note(env_, "%s", line.c_str());
    env_note(env_, "%.*s", NOTE_SIZE_MAX, line.c_str());
    env_note(env_, "%s", "");
    ASSERT_EQ(Recorded().size(), 3u);
    EXPECT_EQ(Text(Recorded()[0].bytes), std::string(500, 'x'));
    EXPECT_EQ(Text(Recorded()[1].bytes), std::string(500, 'x'));
    EXPECT_EQ(Recorded()[2].bytes.size, 0u);
}

TEST_F(Env, AFailureNoteHasItsOriginInAField)
{
    size_t count = 0;

    env_note_failure(env_, "on_open", "register.c");
    env_note_failure(env_, "ring_open", "");
    env_note(env_, "ring_open fails");
    const effect *notes = env_effects(env_, &count);
    ASSERT_EQ(count, 3u);
    EXPECT_EQ(Text(notes[0].bytes), "on_open of register.c fails");
    EXPECT_EQ(Text(notes[0].key), "register.c:on_open");
    EXPECT_EQ(Text(notes[1].bytes), "ring_open fails");
    EXPECT_EQ(Text(notes[1].key), ":ring_open");
    EXPECT_EQ(notes[2].key.size, 0u);
}

TEST_F(Env, NotesNeverCauseAnError)
{
    for (int i = 0; i < EFFECTS_MAX; i++) {
        env_note(env_, "%500d", i);
        env_timer(env_, 1, 1, 1);
    }
    env_note(env_, "one more");
    EXPECT_EQ(env_error(env_), DYN_OK);
    const auto recorded = Recorded();
    ASSERT_EQ(recorded.size(), size_t(EFFECTS_MAX + NOTES_MAX));
    EXPECT_EQ(Text(recorded[2 * (NOTES_MAX - 1)].bytes),
              "(more notes from this handler are omitted)");

    env_begin(env_, 0);
    env_note(env_, "the next event");
    ASSERT_EQ(Recorded().size(), 1u);
    EXPECT_EQ(Text(Recorded()[0].bytes), "the next event");
}

// ---- The store ----

TEST_F(Env, WritesAreVisibleImmediately)
{
    EXPECT_EQ(Get("k"), "DYN_ENOENT");
    EXPECT_EQ(Put("k", "1"), DYN_OK);
    EXPECT_EQ(Get("k"), "1");
    EXPECT_EQ(Put("k", ""), DYN_OK);
    EXPECT_EQ(Get("k"), "");
    EXPECT_EQ(env_delete(env_, Slice("k")), DYN_OK);
    EXPECT_EQ(Get("k"), "DYN_ENOENT");
    EXPECT_EQ(env_delete(env_, Slice("k")), DYN_OK);
    EXPECT_EQ(Kinds(),
              (std::vector<effect_kind>{EFFECT_PUT, EFFECT_PUT, EFFECT_DELETE,
                                        EFFECT_DELETE}));
    EXPECT_EQ(store_memory_unsynced(inner_), 3u) << "env synced the store";
}

TEST_F(Env, InvalidSizesAreRejectedWithoutEffect)
{
    const std::string longest(STORE_KEY_MAX, 'k'), longer = longest + "k";
    const std::string large(STORE_VALUE_MAX, 'v'), larger = large + "v";
    slice value = Slice("untouched");

    EXPECT_EQ(Put("", "v"), DYN_EINVAL);
    EXPECT_EQ(Put(longer, "v"), DYN_EINVAL);
    EXPECT_EQ(Put("k", larger), DYN_EINVAL);
    EXPECT_EQ(env_delete(env_, Slice("")), DYN_EINVAL);
    EXPECT_EQ(env_delete(env_, Slice(longer)), DYN_EINVAL);
    EXPECT_EQ(env_get(env_, Slice(""), &value), DYN_ENOENT);
    EXPECT_EQ(env_get(env_, Slice(longer), &value), DYN_ENOENT);
    EXPECT_EQ(Text(value), "untouched");
    EXPECT_TRUE(Recorded().empty());
    EXPECT_EQ(env_error(env_), DYN_OK)
        << "an invalid argument must not be fatal to the node";
    EXPECT_EQ(Put(longest, large), DYN_OK);
    EXPECT_EQ(Get(longest), large);
}

TEST_F(Env, NextVisitsKeysInLexicographicOrder)
{
    const std::string longest(STORE_KEY_MAX, '\xff');
    const std::vector<std::string> keys = {Raw("\0"), "a", "a" + Raw("\0"), "b",
                                           longest};
    std::vector<std::string> visited;
    slice key = {}, value;

    for (const std::string &put : {keys[3], keys[1], keys[4], keys[0], keys[2]})
        ASSERT_EQ(Put(put, "of " + put), DYN_OK);
    while (env_next(env_, key, &key, &value) == DYN_OK) {
        visited.push_back(Text(key));
        EXPECT_EQ(Text(value), "of " + visited.back());
    }
    EXPECT_EQ(visited, keys);
    EXPECT_EQ(Text(key), longest)
        << "a failed env_next must not modify its outputs";
    // Iteration can start from a key that is too long to be stored.
    EXPECT_EQ(env_next(env_, Slice(longest + "x"), &key, &value), DYN_ENOENT);
    EXPECT_EQ(env_next(env_, Slice("a" + std::string(600, 'z')), &key, &value),
              DYN_OK);
    EXPECT_EQ(Text(key), "b");
}

// env.h guarantees that a returned value stays valid until the handler returns
// or modifies that key, even though the engine may invalidate its own copy on
// the next write.
TEST_F(Env, BorrowedValuesSurviveWritesToOtherKeys)
{
    slice borrowed;

    ASSERT_EQ(Put("a", "first"), DYN_OK);
    ASSERT_EQ(env_get(env_, Slice("a"), &borrowed), DYN_OK);
    ASSERT_EQ(Put("b", std::string(5000, 'b')), DYN_OK);
    ASSERT_EQ(env_delete(env_, Slice("b")), DYN_OK);
    inner_->engine->sync(inner_);
    EXPECT_EQ(Text(borrowed), "first");
    // The returned slice can be passed to env_put, even for the same key.
    ASSERT_EQ(env_put(env_, Slice("a"), borrowed), DYN_OK);
    EXPECT_EQ(Get("a"), "first");
}

// Otherwise an endless loop over the store would exhaust the memory.
TEST_F(Env, RepeatedReadsShareOneCopy)
{
    std::set<const void *> copies;
    slice key, value;

    ASSERT_EQ(Put("a", "1"), DYN_OK);
    ASSERT_EQ(Put("b", "2"), DYN_OK);
    for (int round = 0; round < 10; round++)
        for (slice after = {}; env_next(env_, after, &key, &value) == DYN_OK;
             after = key) {
            copies.insert({key.data, value.data});
            ASSERT_EQ(env_get(env_, key, &value), DYN_OK);
            copies.insert(value.data);
        }
    EXPECT_EQ(copies.size(), 6u);
    ASSERT_EQ(Put("a", "new"), DYN_OK);
    EXPECT_EQ(Get("a"), "new");
    ASSERT_EQ(env_next(env_, {}, &key, &value), DYN_OK);
    EXPECT_EQ(Text(value), "new");
}

#if defined(__SANITIZE_ADDRESS__)
extern "C" int __asan_address_is_poisoned(const volatile void *);

// The sanitizer must catch reads of an expired slice and reads past its end.
// With LMDB, such reads would silently return unrelated data.
TEST_F(Env, ExpiredSlicesArePoisoned)
{
    slice value, key;

    ASSERT_EQ(Put("a", "12345678"), DYN_OK);
    ASSERT_EQ(env_get(env_, Slice("a"), &value), DYN_OK);
    EXPECT_FALSE(__asan_address_is_poisoned(value.data + 7));
    EXPECT_TRUE(__asan_address_is_poisoned(value.data + 8));
    ASSERT_EQ(Put("a", "2"), DYN_OK);
    EXPECT_TRUE(__asan_address_is_poisoned(value.data));

    ASSERT_EQ(env_next(env_, {}, &key, &value), DYN_OK);
    EXPECT_TRUE(__asan_address_is_poisoned(key.data + 1));
    ASSERT_EQ(Put("another", "3"), DYN_OK);
    EXPECT_TRUE(__asan_address_is_poisoned(key.data));
    EXPECT_TRUE(__asan_address_is_poisoned(value.data));

    ASSERT_EQ(env_get(env_, Slice("a"), &value), DYN_OK);
    env_begin(env_, 0);
    EXPECT_TRUE(__asan_address_is_poisoned(value.data));
}
#endif

// ---- Errors ----

// A store error is treated like a crash. Effects recorded before the error may
// still be applied, but no later effects are recorded.
TEST_F(Env, NothingIsRecordedAfterAnError)
{
    Send("before");
    failing_.calls_left = 0;
    EXPECT_EQ(Put("k", "v"), DYN_EIO);
    EXPECT_EQ(env_error(env_), DYN_EIO);
    failing_.calls_left = INT_MAX;
    Send("after");
    EXPECT_NE(env_timer(env_, 1, 1, 1), 0u);
    env_note(env_, "after");
    EXPECT_EQ(Put("k", "v"), DYN_EIO);
    EXPECT_EQ(env_delete(env_, Slice("k")), DYN_EIO);
    EXPECT_EQ(Kinds(), (std::vector<effect_kind>{EFFECT_SEND}));
    EXPECT_EQ(Get("k"), "DYN_ENOENT");

    env_begin(env_, 0);
    EXPECT_EQ(env_error(env_), DYN_OK);
    EXPECT_EQ(Put("k", "v"), DYN_OK);
}

TEST_F(Env, StoreErrorsArePropagated)
{
    slice key = Slice("untouched"), value = Slice("untouched");

    for (const int error : {int(DYN_EIO), int(DYN_ENOMEM)}) {
        failing_.error = error;
        for (int call = 0; call < 4; call++) {
            env_begin(env_, 0);
            failing_.calls_left = 0;
            const int rv = call == 0   ? env_get(env_, Slice("k"), &value)
                           : call == 1 ? env_put(env_, Slice("k"), Slice("v"))
                           : call == 2
                               ? env_delete(env_, Slice("k"))
                               : env_next(env_, Slice("k"), &key, &value);
            EXPECT_EQ(rv, error) << call;
            EXPECT_EQ(env_error(env_), error) << call;
            EXPECT_TRUE(Recorded().empty());
            EXPECT_EQ(Text(key) + Text(value), "untoucheduntouched");
        }
    }
}

// A handler that sends in an endless loop must not exhaust memory.
TEST_F(Env, EffectsPerEventAreBounded)
{
    for (int i = 0; i < EFFECTS_MAX; i++)
        env_timer(env_, 1, 1, 1);
    EXPECT_EQ(env_error(env_), DYN_OK);
    env_timer(env_, 1, 1, 1);
    EXPECT_EQ(env_error(env_), DYN_ERANGE);
    EXPECT_EQ(Recorded().size(), size_t(EFFECTS_MAX));

    const std::string large(VALUE_SIZE_MAX, 'v');
    message large_message = {};
    large_message.kind = MESSAGE_VALUE;
    large_message.operation = 1;
    large_message.key = Slice("k");
    large_message.value = Slice(large);
    env_begin(env_, 0);
    for (int i = 0; i < 100; i++)
        env_send(env_, 1, &large_message);
    EXPECT_EQ(env_error(env_), DYN_ERANGE);
    EXPECT_EQ(Recorded().size(), 31u)
        << "31 messages of 1 MB and their headers fit in 32 MB";
    const std::vector<slice> values(1000, Slice(large));
    const reply response = {DYN_OK, values.data(), values.size(), {}};
    env_begin(env_, 0);
    env_reply(env_, 1, &response);
    EXPECT_EQ(env_error(env_), DYN_ERANGE);
}

// ---- Applying effects ----

// A fake runtime that logs every action.
struct World {
    std::string log;
    int syncs_that_succeed = INT_MAX;
};

World &At(void *world)
{
    return *static_cast<World *>(world);
}

world_actions Actions()
{
    world_actions actions = {};

    actions.sync = [](void *world) -> int {
        if (At(world).syncs_that_succeed-- <= 0)
            return DYN_EIO;
        At(world).log += "sync ";
        return DYN_OK;
    };
    actions.send = [](void *world, node_id to, slice) {
        At(world).log += Format("send{} ", to);
    };
    actions.reply = [](void *world, request_id id, slice) {
        At(world).log += Format("reply{} ", id);
    };
    actions.timer = [](void *world, timer_id id, uint64_t after_ms, int kind,
                       uint64_t arg) {
        At(world).log += Format("timer{},{},{},{} ", id, after_ms, kind, arg);
    };
    actions.cancel = [](void *world, timer_id id) {
        At(world).log += Format("cancel{} ", id);
    };
    actions.put = [](void *world, slice key, const slice *value) {
        At(world).log +=
            (value != nullptr ? Format("put:{}={}", Text(key), Text(*value))
                              : "delete:" + Text(key)) +
            " ";
    };
    actions.note = [](void *world, slice text) {
        At(world).log += "note:" + Text(text) + " ";
    };
    return actions;
}

// A node that replied before syncing could lose an acknowledged write in a
// crash.
TEST_F(Env, AppliesInOrderAndSyncsBeforeSending)
{
    const reply response = {DYN_OK, nullptr, 0, {}};
    const world_actions actions = Actions();
    bool unsynced = false;
    World world;

    Send("k");
    Put("a", "1");
    env_cancel(env_, env_timer(env_, 5, -6, 7));
    env_note(env_, "x");
    (void)env_delete(env_, Slice("b"));
    Send("k");
    env_reply(env_, 8, &response);
    Put("c", "");
    std::vector<effect> got = Recorded();
    EXPECT_EQ(
        effects_apply(got.data(), got.size(), &unsynced, &actions, &world),
        DYN_OK);
    EXPECT_EQ(world.log,
              "send2 put:a=1 timer1,5,-6,7 cancel1 note:x delete:b sync "
              "send2 reply8 put:c= ");
    EXPECT_TRUE(unsynced);

    // The last put is synced just before the next event's reply.
    env_begin(env_, 0);
    env_timer(env_, 1, 1, 1);
    env_reply(env_, 9, &response);
    got = Recorded();
    world.log.clear();
    EXPECT_EQ(
        effects_apply(got.data(), got.size(), &unsynced, &actions, &world),
        DYN_OK);
    EXPECT_EQ(world.log, "timer2,1,1,1 sync reply9 ");
    EXPECT_FALSE(unsynced);
}

TEST_F(Env, AFailedSyncStopsLaterEffects)
{
    world_actions actions = Actions();
    bool unsynced = false;
    World world;

    world.syncs_that_succeed = 0;
    actions.put = nullptr;
    actions.note = nullptr;
    Send("k");
    Put("a", "1");
    env_note(env_, "x");
    Send("k");
    env_timer(env_, 1, 1, 1);
    const std::vector<effect> got = Recorded();
    EXPECT_EQ(
        effects_apply(got.data(), got.size(), &unsynced, &actions, &world),
        DYN_EIO);
    EXPECT_EQ(world.log, "send2 ");
    EXPECT_TRUE(unsynced);
}

// ---- Encoding effects ----

class Codec : public Env
{
  protected:
    ~Codec() override
    {
        effect_list_free(&list_);
    }
    static std::string Encode(const std::vector<effect> &effects)
    {
        const size_t size =
            effects_encode(effects.data(), effects.size(), nullptr, 0);
        std::string bytes(size, '\0');
        auto *buffer = reinterpret_cast<uint8_t *>(bytes.data());

        EXPECT_EQ(
            effects_encode(effects.data(), effects.size(), buffer, size - 1),
            size);
        EXPECT_EQ(bytes, std::string(size, '\0'));
        EXPECT_EQ(effects_encode(effects.data(), effects.size(), buffer, size),
                  size);
        return bytes;
    }
    // Decodes from an exactly sized heap block, so that the sanitizer catches
    // overreads.
    int Decode(const std::string &bytes)
    {
        exact_.reset(new uint8_t[bytes.size()]);
        std::ranges::copy(bytes, exact_.get());
        count_ = 12345;
        const int rv =
            effects_decode({exact_.get(), bytes.size()}, &list_, &count_);
        EXPECT_TRUE(rv == DYN_OK || count_ == 12345);
        return rv;
    }
    std::vector<effect> Decoded() const
    {
        return {list_.list, list_.list + count_};
    }
    int Decode(const effect &effect)
    {
        return Decode(Encode({effect}));
    }

    effect_list list_ = {};
    size_t count_ = 0;

  private:
    std::unique_ptr<uint8_t[]> exact_;
};

TEST_F(Codec, EffectsRoundTrip)
{
    const reply response = {DYN_EIO, nullptr, 0, {}};

    EXPECT_EQ(Decode(Encode({})), DYN_OK);
    EXPECT_EQ(count_, 0u);
    Send("k");
    Put("key", "value");
    (void)env_delete(env_, Slice("gone"));
    env_reply(env_, UINT64_MAX, &response);
    env_timer(env_, UINT64_MAX, INT_MIN, 3);
    env_timer(env_, 0, INT_MAX, UINT64_MAX);
    env_cancel(env_, UINT64_MAX);
    env_note(env_, "text");
    const std::vector<effect> sent = Recorded();
    ASSERT_EQ(Decode(Encode(sent)), DYN_OK);
    const std::vector<effect> got = Decoded();
    ASSERT_EQ(got.size(), sent.size());
    for (size_t i = 0; i < sent.size(); i++) {
        EXPECT_EQ(got[i].kind, sent[i].kind);
        EXPECT_EQ(got[i].to, sent[i].to);
        EXPECT_EQ(got[i].id, sent[i].id);
        EXPECT_EQ(got[i].after_ms, sent[i].after_ms);
        EXPECT_EQ(got[i].timer_kind, sent[i].timer_kind);
        EXPECT_EQ(got[i].arg, sent[i].arg);
        EXPECT_EQ(Text(got[i].key), Text(sent[i].key));
        EXPECT_EQ(Text(got[i].bytes), Text(sent[i].bytes));
    }
    EXPECT_EQ(Encode(got), Encode(sent));
}

// The input is untrusted, because it comes from a process that runs student
// code.
TEST_F(Codec, CorruptInputIsHandledSafely)
{
    const reply response = {};

    Send("k");
    Put("key", "value");
    env_reply(env_, 7, &response);
    env_timer(env_, 300, -5, 70000);
    env_cancel(env_, 9);
    (void)env_delete(env_, Slice("gone"));
    env_note(env_, "text");
    const std::string valid = Encode(Recorded());
    ASSERT_EQ(Decode(valid), DYN_OK);
    for (size_t size = 0; size < valid.size(); size++)
        EXPECT_EQ(Decode(valid.substr(0, size)), DYN_ECORRUPT);
    EXPECT_EQ(Decode(valid + "\xc0"), DYN_ECORRUPT);
    for (size_t at = 0; at < valid.size(); at++) {
        for (int byte = 0; byte < 256; byte++) {
            std::string damaged = valid;
            damaged[at] = static_cast<char>(byte);
            const int rv = Decode(damaged);
            if (rv == DYN_OK) {
                const std::string again = Encode(Decoded());
                EXPECT_EQ(Decode(again), DYN_OK);
                EXPECT_EQ(Encode(Decoded()), again);
            } else {
                EXPECT_EQ(rv, DYN_ECORRUPT);
            }
        }
    }
}

TEST_F(Codec, InvalidEffectsAreRejected)
{
    const std::string large(EFFECTS_BYTES_MAX + 1, 'x');
    const auto first = [&](size_t size) {
        return slice{Slice(large).data, size};
    };
    const auto with = [](effect_kind kind, uint64_t id, slice key,
                         slice bytes) {
        effect result = {};
        result.kind = kind, result.id = id, result.key = key,
        result.bytes = bytes;
        return result;
    };

    EXPECT_EQ(Decode(with(EFFECT_TIMER, 0, {}, {})), DYN_ECORRUPT);
    EXPECT_EQ(Decode(with(EFFECT_CANCEL, 0, {}, {})), DYN_ECORRUPT);
    EXPECT_EQ(Decode(with(EFFECT_REPLY, 0, {}, {})), DYN_OK);
    for (const effect_kind kind : {EFFECT_PUT, EFFECT_DELETE}) {
        EXPECT_EQ(Decode(with(kind, 0, {}, {})), DYN_ECORRUPT);
        EXPECT_EQ(Decode(with(kind, 0, first(1), {})), DYN_OK);
        EXPECT_EQ(Decode(with(kind, 0, first(STORE_KEY_MAX), {})), DYN_OK);
        EXPECT_EQ(Decode(with(kind, 0, first(STORE_KEY_MAX + 1), {})),
                  DYN_ECORRUPT);
    }
    EXPECT_EQ(Decode(with(EFFECT_PUT, 0, first(1), first(STORE_VALUE_MAX))),
              DYN_OK);
    EXPECT_EQ(Decode(with(EFFECT_PUT, 0, first(1), first(STORE_VALUE_MAX + 1))),
              DYN_ECORRUPT);
    EXPECT_EQ(Decode(with(EFFECT_NOTE, 0, {}, first(500))), DYN_OK);
    EXPECT_EQ(Decode(with(EFFECT_NOTE, 0, {}, first(501))), DYN_ECORRUPT);
    EXPECT_EQ(Decode(with(EFFECT_NOTE, 0, first(500), {})), DYN_OK);
    EXPECT_EQ(Decode(with(EFFECT_NOTE, 0, first(501), {})), DYN_ECORRUPT);
    EXPECT_EQ(Decode(with(EFFECT_SEND, 0, {}, first(EFFECTS_BYTES_MAX))),
              DYN_OK);
    EXPECT_EQ(Decode(with(EFFECT_SEND, 0, {}, first(EFFECTS_BYTES_MAX + 1))),
              DYN_ECORRUPT);
    const effect half = with(EFFECT_SEND, 0, {}, first(EFFECTS_BYTES_MAX / 2));
    EXPECT_EQ(Decode(Encode({half, half})), DYN_OK);
    EXPECT_EQ(Decode(Encode({half, half, with(EFFECT_SEND, 0, {}, first(1))})),
              DYN_ECORRUPT);
    EXPECT_EQ(Decode(Encode({half, half, with(EFFECT_NOTE, 0, {}, first(1))})),
              DYN_OK);
    EXPECT_EQ(Decode(Raw("\x91\x93\x01\xcf\x00\x00\x00\x01\x00\x00\x00"
                         "\x00\xc4\x00")),
              DYN_ECORRUPT)
        << "a node ID that does not fit in 32 bits";
    EXPECT_EQ(Decode(Raw("\x91\x95\x03\x01\x01\xce\x80\x00\x00\x00\x01")),
              DYN_ECORRUPT)
        << "a timer kind that does not fit in an int";
    EXPECT_EQ(Decode(Raw("\x91\x91\x08")), DYN_ECORRUPT);
    EXPECT_EQ(Decode(Raw("\x91\x91\x00")), DYN_ECORRUPT);
    EXPECT_EQ(Decode(Raw("\xdd\xff\xff\xff\xff")), DYN_ECORRUPT);
}

TEST_F(Codec, TheNumberOfEffectsIsBounded)
{
    const auto decode = [this](size_t sends, size_t notes) {
        effect send = {}, note = {};
        send.kind = EFFECT_SEND;
        note.kind = EFFECT_NOTE;
        std::vector<effect> many(sends, send);

        many.insert(many.end(), notes, note);
        return Decode(Encode(many));
    };

    EXPECT_EQ(decode(EFFECTS_MAX, NOTES_MAX), DYN_OK);
    EXPECT_EQ(count_, size_t(EFFECTS_MAX + NOTES_MAX));
    EXPECT_EQ(decode(EFFECTS_MAX + 1, 0), DYN_ECORRUPT);
    EXPECT_EQ(decode(0, NOTES_MAX + 1), DYN_ECORRUPT);
}

} // namespace
