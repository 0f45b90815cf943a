// pending_test.cc: tests the table of pending operations.
#include "kit/lib/fixture.h"

extern "C" {
#include "lib/pending_table.h"
}

class Pending : public LibraryTest
{
  protected:
    Pending()
    {
        Restart();
    }
    ~Pending() override
    {
        pending_table_close(table_);
    }
    void Restart()
    {
        pending_table_close(table_);
        ASSERT_EQ(pending_table_open(&table_, &config_, env_, "n"), DYN_OK);
    }
    pending *Open()
    {
        return pending_open(table_, env_, Slice("tea"));
    }

    pending_table *table_ = nullptr;
};

TEST_F(Pending, NumbersIncreaseAcrossRestarts)
{
    uint64_t last = Open()->number;

    for (const int operations : {1, 1024, 1025, 1}) {
        Restart();
        for (int i = 0; i < operations; i++) {
            const uint64_t number = Open()->number;

            ASSERT_GT(number, last);
            last = number;
        }
    }
    EXPECT_EQ(Recorded(EFFECT_PUT).size(), 6u); // one for each block of 1,024
}

TEST_F(Pending, PeersAreTheReplicas)
{
    pending *op = Open();
    size_t found = 0;

    ASSERT_EQ(op->peer_count, 3u);
    for (size_t i = 0; i < op->peer_count; i++)
        EXPECT_EQ(pending_peer(op, op->replicas[i]), &op->peers[i]);
    for (node_id id = 1; id <= 5; id++)
        found += pending_peer(op, id) != nullptr;
    EXPECT_EQ(found, 3u);
}

TEST_F(Pending, RepliesMatchByNumberAndKey)
{
    Open();
    pending *op = Open();
    message sent = {};

    sent.kind = MESSAGE_READ;
    pending_send(op, env_, op->replicas[1], sent);
    const effect send = Recorded(EFFECT_SEND).at(0);
    EXPECT_EQ(send.to, op->replicas[1]);
    ASSERT_EQ(message_decode(&sent, send.bytes), DYN_OK);
    Open();
    EXPECT_EQ(pending_find(table_, &sent), op);

    message other = sent;
    other.key = Slice("ten");
    EXPECT_EQ(pending_find(table_, &other), nullptr);
    pending_close(op, env_);
    EXPECT_EQ(pending_find(table_, &sent), nullptr);
}

TEST_F(Pending, TimersAreReplacedAndCancelled)
{
    pending *op = Open();

    pending_set_retry(op, env_, 10);
    pending_set_deadline(op, env_, 20);
    pending_set_retry(op, env_, 30);
    pending_set_deadline(op, env_, 40);
    pending_close(op, env_);
    const auto timers = Recorded(EFFECT_TIMER);
    const auto cancelled = Recorded(EFFECT_CANCEL);
    for (size_t i = 0; i < 4; i++) {
        EXPECT_EQ(timers.at(i).after_ms, 10 * (i + 1));
        EXPECT_EQ(cancelled.at(i).id, timers.at(i).id);
    }
}

TEST_F(Pending, ClosedOperationIsFreedAfterTheEvent)
{
    const size_t before = LiveBlocks();
    pending *op = Open();

    (void)slice_assign(&op->value, Slice("green"));
    (void)slice_assign(&op->peers[2].value, Slice("black"));
    (void)quorum_open(&op->quorum, op->replicas, 3, 2);
    op->extra = counted_malloc(1);
    const size_t held = LiveBlocks();
    pending_close(op, env_);
    pending_close(op, env_);
    EXPECT_EQ(LiveBlocks(), held);
    pending_table_end_event(table_);
    EXPECT_EQ(LiveBlocks(), before);
}

TEST_F(Pending, OperationsCanBeClosedWhileIterating)
{
    pending *older = Open(), *newer = Open();

    EXPECT_EQ(pending_next(table_, nullptr), newer);
    pending_close(newer, env_);
    EXPECT_EQ(pending_next(table_, newer), older);
    EXPECT_EQ(pending_next(table_, older), nullptr);
}

TEST_F(Pending, HandlesAllocationFailures)
{
    FailEachAllocation([&] { return Open() ? DYN_OK : DYN_ENOMEM; });
}
