// proxy_test.cc: tests the fault-injecting proxy by controlling both ends of a
// link.
#include "cluster/await.h"
#include "cluster/proxy.h"
#include "kit/runtime/raw_connection.h"

#include <chrono>
#include <gtest/gtest.h>

namespace judge
{
namespace
{

constexpr node_id kFrom = 1, kTo = 2;

// Connects a source to a target through the proxy. Each message is a single
// letter.
class ProxyTest : public testing::Test
{
  protected:
    ProxyTest()
        : source_(Port()),
          target_((source_.Send(GreetingBytes(kFrom)), listener_.Accept()))
    {
        EXPECT_EQ(GreetingBytes(kFrom),
                  target_.Receive(GreetingBytes(0).size()));
        Await("the link is established",
              [&] { return proxy_.Connections().contains({kFrom, kTo}); });
    }

    uint16_t Port()
    {
        proxy_.SetTargetPort(kTo, listener_.Port());
        return proxy_.Open(kTo);
    }

    void Send(const std::string &letters)
    {
        std::string bytes;

        for (const char letter : letters)
            bytes += FrameBytes(++number_, std::string(1, letter));
        source_.Send(bytes);
    }

    // Receives `frames` frames and returns their letters.
    std::string Receive(size_t frames)
    {
        const size_t size = FrameBytes(0, "a").size();
        const std::string bytes = target_.Receive(frames * size);
        std::string letters;

        for (size_t at = size; at <= bytes.size(); at += size)
            letters += bytes[at - 1];
        return letters;
    }

    void AwaitArrived(uint64_t count)
    {
        Await("the proxy has received all frames",
              [&] { return proxy_.Counts(kFrom, kTo).arrived == count; });
    }

    Proxy proxy_;
    RawListener listener_;
    RawConnection source_, target_;
    uint64_t number_ = 0;
};

TEST_F(ProxyTest, PassesFramesOnUnchangedAndInOrder)
{
    std::string all;

    for (int i = 0; i < 500; i++)
        all += static_cast<char>('a' + i % 26);
    Send(all);
    EXPECT_EQ(all, Receive(all.size()));
    EXPECT_EQ(500u, proxy_.Counts(kFrom, kTo).delivered);
    EXPECT_EQ(0u, proxy_.Counts(kFrom, kTo).lost);
}

// TCP does not preserve frame boundaries.
TEST_F(ProxyTest, ReassemblesFramesFromSingleBytes)
{
    for (const char byte : FrameBytes(1, "a") + FrameBytes(2, "b"))
        source_.Send(std::string(1, byte));
    EXPECT_EQ("ab", Receive(2));
}

TEST_F(ProxyTest, DropsDuplicatesAndSwapsSelectedFrames)
{
    proxy_.Record();
    proxy_.Fault(kFrom, kTo, FrameFault::Drop, 2);
    proxy_.Fault(kFrom, kTo, FrameFault::Double, 3);
    proxy_.Fault(kFrom, kTo, FrameFault::Swap, 5);
    Send("abcdefg");
    EXPECT_EQ("accdfeg", Receive(7));
    const auto events = proxy_.TakeEvents();
    ASSERT_EQ(2u, events.size());
    EXPECT_EQ(ProxyEvent::Kind::LoseFault, events[0].kind);
    EXPECT_EQ(2u, events[0].number);
    EXPECT_EQ(ProxyEvent::Kind::Double, events[1].kind);
    EXPECT_EQ(3u, events[1].number);
}

// A frame that is held for a swap must be delivered even if no other frame
// follows.
TEST_F(ProxyTest, DeliversASwappedFrameWithoutASuccessor)
{
    proxy_.Fault(kFrom, kTo, FrameFault::Swap);
    Send("a");
    EXPECT_EQ("a", Receive(1));
}

TEST_F(ProxyTest, CutDropsNewAndInFlightFrames)
{
    // On a busy machine, "a" may be delivered before the cut. In that case,
    // retry with a longer delay.
    uint64_t delivered = 0;
    for (uint32_t delay_ms = 50;; delay_ms *= 2) {
        proxy_.Delay(kFrom, kTo, delay_ms);
        Send("a");
        AwaitArrived(delivered + 1);
        proxy_.Cut(kFrom, kTo);
        if (proxy_.Counts(kFrom, kTo).delivered == delivered)
            break;
        delivered++;
        proxy_.Join(kFrom, kTo);
        EXPECT_EQ("a", Receive(1));
    }
    Send("b");
    Await("both frames are lost",
          [&] { return proxy_.Counts(kFrom, kTo).lost == 2; });
    proxy_.Join(kFrom, kTo);
    proxy_.Delay(kFrom, kTo, 0);
    Send("c");
    EXPECT_EQ("c", Receive(1));
    EXPECT_TRUE((proxy_.Connections().contains({kFrom, kTo})));
}

// Cutting the reverse direction or another node's link must not affect this
// link.
TEST_F(ProxyTest, CutsNoOtherLink)
{
    proxy_.Cut(kTo, kFrom);
    proxy_.Cut(3, kTo);
    Send("a");
    EXPECT_EQ("a", Receive(1));
}

TEST_F(ProxyTest, DelaysInOrder)
{
    const auto before = std::chrono::steady_clock::now();

    proxy_.Delay(kFrom, kTo, 40);
    Send("a");
    AwaitArrived(1);
    proxy_.Delay(kFrom, kTo, 0);
    Send("b");
    EXPECT_EQ("ab", Receive(2));
    EXPECT_GE(std::chrono::steady_clock::now() - before,
              std::chrono::milliseconds(39));
}

TEST_F(ProxyTest, ClosesTheTargetWhenTheSourceCloses)
{
    Send("a");
    {
        const RawConnection gone = std::move(source_);
    }
    EXPECT_EQ(FrameBytes(1, "a"), target_.ReceiveAll());
    EXPECT_FALSE((proxy_.Connections().contains({kFrom, kTo})));
}

TEST_F(ProxyTest, ClosesTheSourceWhenTheTargetCloses)
{
    {
        const RawConnection gone = std::move(target_);
    }
    EXPECT_EQ("", source_.ReceiveAll());
}

TEST_F(ProxyTest, RejectsMalformedInput)
{
    source_.Send(std::string(64, '\xff'));
    EXPECT_EQ("", source_.ReceiveAll());
    RawConnection stranger(proxy_.Open(3));
    stranger.Send("GET / HTTP/1.1\r\n\r\n");
    EXPECT_EQ("", stranger.ReceiveAll());
}

// The proxy must apply backpressure when the target stops reading.
TEST_F(ProxyTest, StopsReadingWhenTheTargetDoes)
{
    const std::string large(1 << 20, 'x');
    bool blocked = false;

    for (int i = 0; i < 64 && !blocked; i++)
        blocked = !source_.TrySend(FrameBytes(++number_, large));
    EXPECT_TRUE(blocked);
}

} // namespace
} // namespace judge
