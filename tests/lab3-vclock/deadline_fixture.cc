#include "lab3-vclock/deadline_fixture.h"

#include "lab3-vclock/store_fixture.h"

namespace judge
{
namespace
{

enum class TimedKind {
    Get,
    Put,
    ForwardedPut, // at its coordinator
    SlowProbe,    // a put at a non-replica, for which "versions" is late
    SlowResult,   // a put at a non-replica, for which "forwarded" is late
};

// A node with N = 3 and R = W = 2, whose requests lack one reply to complete.
class TimedNode
{
  public:
    TimedNode(Trial &t, const Setup &setup, TimedKind kind)
        : t_(t), setup_(setup), kind_(kind), roles_(RolesOf(setup, "x")),
          node_(t, NodeOf(setup, kind == TimedKind::Put ||
                                         kind == TimedKind::ForwardedPut
                                     ? roles_.replicas[0]
                                     : roles_.others[0]))
    {
    }

    // Runs a request whose deciding reply arrives after `ms`, which is before
    // the deadline.
    void Complete(uint64_t ms)
    {
        const std::string rule =
            Format("a request succeeds if its last required reply arrives "
                   "after {} ms and give_up_ms is {}",
                   ms, setup_.give_up_ms);

        Begin();
        Observe(node_.Wait(ms));
        ExpectResults({}, rule);
        Decide();
        ExpectResults({DYN_OK}, rule);
    }

    // Runs a request whose deciding reply arrives only after it has timed out.
    void TimeOut()
    {
        const std::string rule = Format(
            "a request that lacks a reply fails with DYN_EUNAVAILABLE after "
            "give_up_ms ({} ms) and no sooner, regardless of earlier requests",
            setup_.give_up_ms);

        Begin();
        Observe(node_.Wait(setup_.give_up_ms - 2));
        ExpectResults({}, rule);
        // Like the monitors, allow a node to notice the deadline at a retry.
        Observe(node_.Wait(2 * setup_.retry_ms + 4));
        // The forwarding node has its own timeout, so it needs no reply.
        if (kind_ == TimedKind::ForwardedPut) {
            results_.clear();
            return;
        }
        ExpectResults({DYN_EUNAVAILABLE}, rule);
        Decide();
        ExpectResults({}, "a request gets exactly one reply");
    }

    void Close()
    {
        node_.Close();
    }

  private:
    // Starts a request, and delivers the replies that are not late.
    void Begin()
    {
        sent_.clear();
        requests_++;
        if (kind_ == TimedKind::Get) {
            Observe(node_.Get("x"));
            AnswerQueries(roles_.replicas[0],
                          VersionSet(setup_.program)
                              .Put({}, /*node=*/11, /*time_ms=*/5, "a")
                              .Bytes());
        } else if (kind_ == TimedKind::ForwardedPut) {
            Observe(
                node_.Tell(roles_.others[0],
                           ForwardOf(requests_, "x", ValueName(requests_))));
        } else {
            Observe(node_.Put("x", ValueName(requests_)));
        }
        if (kind_ == TimedKind::SlowResult)
            AnswerQueries(roles_.replicas[1]);
    }

    // Delivers the replies that the current request still needs.
    void Decide()
    {
        const node_id peer = roles_.replicas[1];

        if (kind_ == TimedKind::Get || kind_ == TimedKind::SlowProbe)
            AnswerQueries(peer);
        if (kind_ == TimedKind::Put || kind_ == TimedKind::ForwardedPut)
            AcknowledgePut(peer, MESSAGE_MERGE);
        else if (kind_ != TimedKind::Get)
            AcknowledgePut(peer, MESSAGE_FORWARD);
    }

    void AnswerQueries(node_id from, const std::string &set = "")
    {
        Observe(node_.TellEach(from, RepliesToQueries(sent_, from, "x", set)));
    }

    // Replies to each distinct message that has carried the current put.
    void AcknowledgePut(node_id from, message_kind kind)
    {
        std::set<uint64_t> numbers;

        for (const auto &[to, request] :
             Carrying(sent_, kind, ValueName(requests_)))
            if (to == from && numbers.insert(request.operation).second)
                Observe(node_.Tell(from, *EmptyReplyTo(request)));
    }

    void Observe(const SentMessages &sent)
    {
        Append(&sent_, sent);
        for (const auto &[to, reply] : OfKind(sent, MESSAGE_FORWARDED))
            if (to == roles_.others[0] && reply.operation == requests_)
                results_.push_back(reply.code);
        if (node_.Replied())
            results_.push_back(*node_.Replied());
    }

    // Checks the results that the node has reported since the last call.
    void ExpectResults(const std::vector<int> &expected,
                       const std::string &rule)
    {
        std::string seen;

        for (const int code : results_)
            seen +=
                (seen.empty() ? "the node replied " : " and ") + CodeName(code);
        t_.Expect(results_ == expected, rule, seen.empty() ? "no reply" : seen);
        results_.clear();
    }

    Trial &t_;
    Setup setup_;
    TimedKind kind_;
    Roles roles_;
    SingleNode node_;
    uint64_t requests_ = 0;
    SentMessages sent_; // since the current request began
    std::vector<int> results_;
};

} // namespace

void ExpectDeadlinesKept(Trial &t)
{
    Setup setup = StoreOf("vclock", /*nodes=*/4, kN3R2W2);

    setup.retry_ms = 20;
    // The deadline precedes the first retry, coincides with a retry, or falls
    // between two retries.
    for (const uint32_t give_up_ms : {12, 40, 50})
        for (const TimedKind kind :
             {TimedKind::Get, TimedKind::Put, TimedKind::ForwardedPut,
              TimedKind::SlowProbe, TimedKind::SlowResult}) {
            setup.give_up_ms = give_up_ms;
            TimedNode node(t, setup, kind);

            for (const uint64_t ms : {0u, 19u, 20u, 21u, give_up_ms - 2})
                if (ms < give_up_ms)
                    node.Complete(ms);
            node.Complete(/*ms=*/1);
            node.TimeOut();
            node.Complete(give_up_ms - 2);
            node.Close();
        }
}

} // namespace judge
