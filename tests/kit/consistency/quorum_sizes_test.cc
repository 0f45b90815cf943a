// quorum_sizes_test.cc: tests that the checker detects every premature
// reply, and accepts all valid register implementations.
#include "consistency/quorum_sizes.h"

#include "judge/support/contract.h"

#include <gtest/gtest.h>

namespace judge
{
namespace
{

using Verdict = Finding::Verdict;
using Ids = std::vector<int>;

// Builds a trace event by event, as the simulated cluster would.
class TraceBuilder
{
  public:
    Trace trace;

    TraceBuilder(uint64_t r, uint64_t w)
    {
        trace.run.r = r;
        trace.run.w = w;
    }

    TraceEvent &Event(const std::string &kind, uint64_t node)
    {
        TraceEvent event;

        event.number = trace.events.size();
        event.kind = kind;
        event.n = node;
        trace.events.push_back(event);
        return trace.events.back();
    }

    // Records a client's invocation and the arrival of its request.
    void Invoke(uint64_t op, uint64_t node, const std::string &action,
                const std::string &value = "")
    {
        TraceEvent &invoke = Event("invoke", node);
        invoke.op = op;
        invoke.client = 1;
        invoke.action = action;
        invoke.key = "x";
        if (action == "put")
            invoke.value = value;
        TraceEvent &request = Event("request", node);
        request.op = op;
        request.request = 100 + op;
    }

    void Reply(uint64_t op, uint64_t node, int code = DYN_OK)
    {
        TraceEvent &reply = Event("reply", node);
        reply.op = op;
        reply.request = 100 + op;
        reply.code = code;
    }

    uint64_t Send(uint64_t from, uint64_t to, const std::string &label,
                  const std::string &version = "",
                  const std::string &value = "")
    {
        TraceEvent &send = Event("send", from);
        send.to = to;
        send.m = next_message_++;
        send.label = label;
        send.operation = 7;
        send.key = "x";
        if (!version.empty())
            send.version = version;
        if (!value.empty())
            send.value = value;
        return *send.m;
    }

    void Receive(uint64_t node, uint64_t from, uint64_t message)
    {
        TraceEvent &recv = Event("recv", node);
        recv.from = from;
        recv.m = message;
    }

    uint64_t Copy(uint64_t message)
    {
        TraceEvent &copy = Event("copy", 0);
        copy.n.reset();
        copy.m = next_message_++;
        copy.of = message;
        return *copy.m;
    }

    void Persist(uint64_t node) // writes to the store and syncs
    {
        Event("put", node).key = "whatever";
        Event("sync", node);
    }

    // Records a "store" request to `node` and its "stored" reply. The node
    // actually writes the value only if `persists` is true.
    void Store(uint64_t coordinator, uint64_t node, const std::string &version,
               const std::string &value, bool persists = true)
    {
        Receive(node, coordinator,
                Send(coordinator, node, "store", version, value));
        if (persists)
            Persist(node);
        Receive(coordinator, node, Send(node, coordinator, "stored", version));
    }

    void Read(uint64_t coordinator, uint64_t node, const std::string &version,
              const std::string &value)
    {
        Receive(node, coordinator, Send(coordinator, node, "read?"));
        Receive(coordinator, node,
                Send(node, coordinator, "value", version, value));
    }

    Finding Check(const QuorumSetting &setting = {}) const
    {
        return QuorumSizes(trace, setting);
    }

  private:
    uint64_t next_message_ = 0;
};

void Broken(const TraceBuilder &run, const std::string &text, int op,
            const QuorumSetting &setting = {})
{
    const Finding finding = run.Check(setting);

    EXPECT_EQ(finding.verdict, Verdict::Broken);
    EXPECT_EQ(finding.text, text);
    EXPECT_EQ(finding.operations, Ids{op});
    EXPECT_EQ(finding.at, run.trace.events.back().number);
}

void Holds(const TraceBuilder &run, const QuorumSetting &setting = {})
{
    const Finding finding = run.Check(setting);

    EXPECT_EQ(finding.verdict, Verdict::Holds) << finding.text;
    EXPECT_EQ(finding.text, "");
}

// ---- Puts ----

TEST(QuorumSizes, CountsACoordinatorThatMessagesItself)
{
    TraceBuilder run(2, 2);

    run.Invoke(3, 1, "put", "a");
    run.Store(1, 1, "1.1", "a");
    run.Store(1, 2, "1.1", "a");
    run.Reply(3, 1);
    Holds(run);
}

TEST(QuorumSizes, CountsACoordinatorThatWritesLocally)
{
    TraceBuilder run(2, 2);

    run.Invoke(3, 1, "put", "a");
    run.Event("put", 1).key = "k";
    const uint64_t m = run.Send(1, 2, "store", "1.1", "a");
    // The simulator syncs before a send, but the checker does not require that
    // order.
    run.Event("sync", 1);
    run.Receive(2, 1, m);
    run.Persist(2);
    run.Receive(1, 2, run.Send(2, 1, "stored", "1.1"));
    run.Reply(3, 1);
    Holds(run);
}

TEST(QuorumSizes, LetsTheCoordinatorAloneSufficeForAWOfOne)
{
    TraceBuilder run(1, 1);

    run.Invoke(3, 1, "put", "");
    run.Persist(1);
    run.Reply(3, 1);
    Holds(run);
}

TEST(QuorumSizes, ReportsAPutThatIsAnsweredTooEarly)
{
    TraceBuilder run(2, 2);

    run.Invoke(3, 1, "put", "a");
    run.Store(1, 2, "1.1", "a");
    run.Reply(3, 1);
    Broken(run,
           "n1 replied to op 3 (put x \"a\") with DYN_OK at #8, but W is 2 and "
           "it had confirmation from only 1 replica (n2) that version 1.1 or "
           "higher was durable",
           3);
}

TEST(QuorumSizes, CountsEachNodeOnce)
{
    TraceBuilder run(2, 2);

    run.Invoke(3, 1, "put", "a");
    run.Receive(2, 1, run.Send(1, 2, "store", "1.1", "a"));
    run.Persist(2);
    const uint64_t m = run.Send(2, 1, "stored", "1.1");
    const uint64_t duplicate = run.Copy(m);
    run.Receive(1, 2, m);
    run.Receive(1, 2, duplicate);
    run.Reply(3, 1);
    EXPECT_EQ(run.Check().verdict, Verdict::Broken);
}

TEST(QuorumSizes, TreatsADuplicateLikeItsOriginal)
{
    TraceBuilder run(2, 2);

    run.Invoke(3, 1, "put", "a");
    run.Persist(1);
    run.Receive(2, 1, run.Copy(run.Send(1, 2, "store", "1.1", "a")));
    run.Persist(2);
    run.Receive(1, 2, run.Copy(run.Send(2, 1, "stored", "1.1")));
    run.Reply(3, 1);
    Holds(run);
}

TEST(QuorumSizes, DoesNotCountRepliesInFlight)
{
    TraceBuilder run(2, 2);

    run.Invoke(3, 1, "put", "a");
    run.Store(1, 1, "1.1", "a");
    run.Receive(2, 1, run.Send(1, 2, "store", "1.1", "a"));
    run.Persist(2);
    run.Send(2, 1, "stored", "1.1");
    run.Reply(3, 1);
    EXPECT_EQ(run.Check().verdict, Verdict::Broken);
}

TEST(QuorumSizes, ReportsAFalseAcknowledgement)
{
    TraceBuilder run(2, 2);

    run.Invoke(3, 1, "put", "a");
    run.Store(1, 1, "1.1", "a");
    run.Store(1, 2, "1.1", "a", false);
    run.Reply(3, 1);
    Broken(run,
           "n1 replied to op 3 (put x \"a\") with DYN_OK at #12, but W is 2 "
           "and it had confirmation from only 1 replica (n1) that version 1.1 "
           "or higher was durable; n2 sent \"stored\" at #10 without having "
           "stored anything durably since it learned of that version",
           3);
    Holds(run, {0, 0, {}, {2}}); // a Byzantine node may send false replies
}

TEST(QuorumSizes, DoesNotCountUnsyncedWrites)
{
    TraceBuilder run(2, 2);

    run.Invoke(3, 1, "put", "a");
    run.Store(1, 1, "1.1", "a");
    const uint64_t m = run.Send(1, 2, "store", "1.1", "a");
    run.Receive(2, 1, m);
    run.Event("put", 2);
    run.Receive(1, 2, run.Send(2, 1, "stored", "1.1"));
    run.Event("sync", 2);
    run.Reply(3, 1);
    EXPECT_EQ(run.Check().verdict, Verdict::Broken);
}

TEST(QuorumSizes, DoesNotCountWritesLostInACrash)
{
    for (const uint64_t lost : {0, 1}) {
        TraceBuilder run(2, 2);

        run.Invoke(3, 1, "put", "a");
        run.Store(1, 1, "1.1", "a");
        const uint64_t m = run.Send(1, 2, "store", "1.1", "a");
        run.Receive(2, 1, m);
        run.Event("put", 2);
        run.Event("crash", 2).lost = lost;
        run.Event("open", 2);
        // The node acknowledges the duplicate request even if the crash lost
        // its write.
        run.Receive(2, 1, run.Copy(m));
        run.Event("sync", 2);
        run.Receive(1, 2, run.Send(2, 1, "stored", "1.1"));
        run.Reply(3, 1);
        EXPECT_EQ(run.Check().verdict,
                  lost == 0 ? Verdict::Holds : Verdict::Broken);
    }
}

TEST(QuorumSizes, CountsANodeThatHoldsAHigherVersionAlready)
{
    TraceBuilder run(2, 2);

    // Node 3 writes locally before it replicates the value.
    run.Invoke(2, 3, "put", "b");
    run.Event("put", 3);
    const uint64_t later = run.Send(3, 2, "store", "1.3", "b");
    run.Event("sync", 3);
    run.Invoke(3, 1, "put", "a");
    run.Store(1, 1, "1.1", "a");
    run.Store(1, 3, "1.1", "a", false); // node 3 already holds 1.3
    run.Reply(3, 1);
    Holds(run);
    // Node 2 receives version 1.3 in a message, and so does not need to store a
    // lower version.
    run.Receive(2, 3, later);
    run.Persist(2);
    run.Invoke(4, 1, "put", "c");
    run.Store(1, 2, "1.2", "c", false);
    run.Store(1, 3, "1.2", "c", false);
    run.Reply(4, 1);
    Holds(run);
}

TEST(QuorumSizes, DoesNotCountALowerVersion)
{
    TraceBuilder run(2, 2);

    run.Invoke(3, 1, "put", "a");
    run.Store(1, 1, "2.1", "a");
    run.Receive(2, 1, run.Send(1, 2, "version?"));
    run.Persist(2);
    run.Receive(1, 2, run.Send(2, 1, "version", "1.3"));
    run.Reply(3, 1);
    EXPECT_EQ(run.Check().verdict, Verdict::Broken);
}

TEST(QuorumSizes, CountsOnlyAcknowledgedVersions)
{
    TraceBuilder run(2, 2);

    // Node 2 holds the version, but has only acknowledged an older one.
    run.Invoke(3, 1, "put", "a");
    run.Store(1, 1, "2.1", "a");
    run.Receive(2, 1, run.Send(1, 2, "store", "2.1", "a"));
    run.Persist(2);
    run.Receive(1, 2, run.Send(2, 1, "stored", "1.3"));
    run.Reply(3, 1);
    EXPECT_EQ(run.Check().verdict, Verdict::Broken);
}

TEST(QuorumSizes, CountsAReadReplyWithAHigherVersion)
{
    TraceBuilder run(2, 2);

    run.Store(4, 3, "5.4", "b");
    run.Invoke(3, 1, "put", "a");
    run.Store(1, 1, "1.1", "a");
    run.Read(1, 3, "5.4", "b");
    run.Reply(3, 1);
    Holds(run);
}

TEST(QuorumSizes, DoesNotCountAnEarlierPutOfTheSameValue)
{
    TraceBuilder run(2, 2);

    run.Invoke(3, 1, "put", "a");
    run.Store(1, 1, "1.1", "a");
    run.Store(1, 2, "1.1", "a");
    run.Reply(3, 1);
    Holds(run);
    run.Invoke(4, 1, "put", "a");
    run.Reply(4, 1);
    EXPECT_EQ(run.Check().verdict, Verdict::Broken);
}

TEST(QuorumSizes, ComparesVersionsAsNumbers)
{
    TraceBuilder run(2, 2);

    run.Invoke(3, 1, "put", "a");
    run.Store(1, 1, "10.1", "a");
    run.Send(1, 2, "store", "10.1", "a");
    run.Receive(2, 1, run.Send(1, 2, "read?"));
    run.Persist(2);
    run.Receive(1, 2, run.Send(2, 1, "value", "9.3", "z"));
    run.Reply(3, 1);
    EXPECT_EQ(run.Check().verdict, Verdict::Broken);
}

TEST(QuorumSizes, CountsOnlyListedReplicas)
{
    TraceBuilder run(2, 2);

    run.Invoke(3, 1, "put", "a");
    run.Store(1, 1, "1.1", "a");
    run.Store(1, 2, "1.1", "a");
    run.Reply(3, 1);
    Holds(run, {0, 0, {{"y", {5}}}, {}});
    Broken(run,
           "n1 replied to op 3 (put x \"a\") with DYN_OK at #14, but W is 2 "
           "and it had confirmation from only 1 replica (n2) that version 1.1 "
           "or higher was durable",
           3, {0, 0, {{"x", {2, 3}}}, {}});
}

TEST(QuorumSizes, ReportsAPutThatWasNeverSent)
{
    TraceBuilder run(2, 2);

    run.Invoke(3, 1, "put", "a");
    run.Reply(3, 1);
    Broken(run,
           "n1 replied to op 3 (put x \"a\") with DYN_OK at #2, but W is 2 and "
           "it had not sent a \"store\" message with that value or written to "
           "its own store",
           3);
}

TEST(QuorumSizes, IgnoresFailedOperations)
{
    TraceBuilder run(2, 2);

    run.Invoke(3, 1, "put", "a");
    run.Reply(3, 1, DYN_EUNAVAILABLE);
    run.Invoke(4, 1, "get");
    run.Reply(4, 1, DYN_EUNAVAILABLE);
    Holds(run);
}

// ---- Gets ----

TEST(QuorumSizes, LetsAGetCountItsCoordinator)
{
    TraceBuilder run(2, 2);

    run.Invoke(5, 1, "get");
    run.Read(1, 3, "", "");
    run.Reply(5, 1);
    Holds(run);
}

TEST(QuorumSizes, ReportsAGetThatIsAnsweredTooEarly)
{
    TraceBuilder run(3, 2);

    run.Invoke(5, 1, "get");
    run.Read(1, 3, "1.1", "a");
    run.Reply(5, 1);
    Broken(run,
           "n1 replied to op 5 (get x) with DYN_OK at #6, but R is 3 and, "
           "since the get arrived, it had read from at most 2 replicas (n1 and "
           "n3), including itself",
           5);
    Broken(run,
           "n1 replied to op 5 (get x) with DYN_OK at #6, but R is 2 and, "
           "since the get arrived, it had read from at most 1 replica (n3)",
           5, {2, 2, {{"x", {2, 3, 4}}}, {}});
}

TEST(QuorumSizes, DoesNotCountAnswersFromBeforeTheGet)
{
    TraceBuilder run(2, 2);

    run.Receive(3, 1, run.Send(1, 3, "read?"));
    const uint64_t old = run.Send(3, 1, "value", "1.1", "a");
    run.Invoke(5, 1, "get");
    run.Receive(1, 3, old);
    run.Receive(1, 3, run.Copy(old));
    run.Reply(5, 1);
    const Finding found = run.Check();
    EXPECT_EQ(found.verdict, Verdict::Broken);
    // The stale reply is mentioned exactly once, even though it was duplicated.
    const std::string blamed = "the \"value\" reply from n3 that arrived at #";
    EXPECT_TRUE(found.text.contains(blamed)) << found.text;
    EXPECT_EQ(found.text.find(blamed), found.text.rfind(blamed)) << found.text;
}

TEST(QuorumSizes, LetsGetsShareAnswersThatAreNewEnough)
{
    TraceBuilder run(2, 2);

    run.Invoke(5, 1, "get");
    run.Invoke(6, 1, "get");
    run.Read(1, 3, "1.1", "a");
    run.Reply(5, 1);
    run.Reply(6, 1);
    Holds(run);
}

// ---- Input handling ----

TEST(QuorumSizes, ReadsATraceAsWritten)
{
    const Trace trace = ReadTrace(
        R"({"trace":1,"world":"direct","program":"register","nodes":[1,2,3],)"
        R"("n":3,"r":2,"w":2,"f":0})"
        "\n"
        R"({"e":"invoke","t":0,"i":0,"n":1,"op":0,"client":0,"do":"put",)"
        R"("key":"x","value":"a"})"
        "\n"
        R"({"e":"request","t":0,"i":1,"n":1,"op":0,"request":1})"
        "\n"
        R"({"e":"send","t":0,"i":2,"n":1,"to":2,"m":0,"kind":"store",)"
        R"("operation":0,"key":"x","version":"1.1","value":"a"})"
        "\n"
        R"({"e":"recv","t":5,"i":3,"n":2,"from":1,"m":0})"
        "\n"
        R"({"e":"put","t":5,"i":4,"n":2,"key":"kx","value":"..."})"
        "\n"
        R"({"e":"sync","t":5,"i":5,"n":2})"
        "\n"
        R"({"e":"send","t":5,"i":6,"n":2,"to":1,"m":1,"kind":"stored",)"
        R"("operation":0,"key":"x","version":"1.1"})"
        "\n"
        R"({"e":"recv","t":9,"i":7,"n":1,"from":2,"m":1})"
        "\n"
        R"({"e":"reply","t":9,"i":8,"n":1,"op":0,"request":1,"code":0,)"
        R"("values":[]})"
        "\n");

    EXPECT_EQ(QuorumSizes(trace).verdict, Verdict::Broken);
    EXPECT_EQ(QuorumSizes(trace, {2, 1, {}, {}}).verdict, Verdict::Holds);
}

TEST(QuorumSizes, IsUndecidedWithoutSizes)
{
    EXPECT_EQ(TraceBuilder(0, 2).Check().verdict, Verdict::Undecided);
    EXPECT_EQ(TraceBuilder(2, 0).Check().verdict, Verdict::Undecided);
    EXPECT_EQ(TraceBuilder(2, 0).Check({1, 1, {}, {}}).verdict, Verdict::Holds);
}

TEST(QuorumSizes, ToleratesAnInconsistentTrace)
{
    TraceBuilder run(1, 1);

    run.Receive(1, 2, 99);
    run.Copy(98);
    run.Reply(7, 1);
    for (const char *kind : {"send", "recv", "copy", "put", "sync", "crash",
                             "invoke", "request", "reply", "return"}) {
        TraceEvent event;
        event.kind = kind;
        event.code = 0;
        run.trace.events.push_back(event);
    }
    run.Send(1, 2, "stored", "no version");
    run.Send(1, 2, "stored", "99999999999999999999.1");
    run.Event("crash", 1).lost = 1000;
    Holds(run);
}

} // namespace
} // namespace judge
