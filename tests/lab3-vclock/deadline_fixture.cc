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
                                     : roles_.others[0])),
          peers_(&node_)
    {
        // Only the second replica's reply can complete a request.
        peers_.silent = {roles_.replicas[2]};
        if (kind != TimedKind::Get)
            peers_.silent.insert(roles_.replicas[0]);
        else
            peers_.sets["x"][roles_.replicas[0]] =
                VersionSet(setup.program)
                    .Put({}, /*node=*/11, /*time_ms=*/5, "a")
                    .Bytes();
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
        peers_.Run(ms);
        ExpectResult(std::nullopt, rule);
        peers_.Release();
        ExpectResult(DYN_OK, rule);
    }

    // Runs a request whose deciding reply arrives only after it has timed out.
    void TimeOut()
    {
        const std::string rule = Format(
            "a request that lacks a reply fails with DYN_EUNAVAILABLE after "
            "give_up_ms ({} ms) and no sooner, regardless of earlier requests",
            setup_.give_up_ms);

        Begin();
        peers_.Run(setup_.give_up_ms - 2);
        ExpectResult(std::nullopt, rule);
        // Like the monitors, allow a node to notice the deadline at a retry.
        peers_.Run(2 * setup_.retry_ms + 4);
        // The forwarding node has its own timeout, so it needs no reply.
        if (kind_ == TimedKind::ForwardedPut)
            return;
        ExpectResult(DYN_EUNAVAILABLE, rule);
        peers_.Release();
        ExpectResult(std::nullopt, "a request gets exactly one reply");
    }

    void Close()
    {
        node_.Close();
    }

  private:
    // Starts a request, and holds its deciding reply.
    void Begin()
    {
        const std::string value = ValueName(++requests_);

        peers_.Hold([this](node_id to, const OwnedMessage &request) {
            return to == roles_.replicas[1] &&
                   !(kind_ == TimedKind::SlowResult && IsQuery(request.kind));
        });
        peers_.Answer(
            kind_ == TimedKind::Get ? node_.Get("x")
            : kind_ == TimedKind::ForwardedPut
                ? node_.Tell(roles_.others[0], ForwardOf(requests_, "x", value))
                : node_.Put("x", value));
    }

    // Checks the result that the node has reported since the last call, if any.
    void ExpectResult(std::optional<int> expected, const std::string &rule)
    {
        std::optional<int> seen = std::exchange(peers_.replied, {});

        if (const auto reply =
                FindReply(std::exchange(peers_.history, {}), roles_.others[0],
                          ForwardOf(requests_, "x", "")))
            seen = reply->code;
        t_.Expect(seen == expected, rule,
                  seen ? "the node replied " + CodeName(*seen) : "no reply");
    }

    Trial &t_;
    Setup setup_;
    TimedKind kind_;
    Roles roles_;
    SingleNode node_;
    Peers peers_;
    uint64_t requests_ = 0;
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
