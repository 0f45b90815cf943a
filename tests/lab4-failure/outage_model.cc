#include "lab4-failure/outage_model.h"

#include "judge/support/format.h"

#include <algorithm>
#include <map>
#include <set>

namespace judge
{
namespace
{

std::string TwoDecimals(double value)
{
    return Format("{:.2f}", value);
}

class OutageSimulation
{
  public:
    OutageSimulation(const OutageCluster &cluster, const OutagePolicy &policy)
        : cluster_(cluster), policy_(policy)
    {
    }

    OutageScore Run(uint64_t requests)
    {
        score_.runs = 1;
        for (;; tick_.now_ms += OUTAGE_TICK_MS) {
            DeliverReplies();
            FinishRequests();
            if (score_.requests < requests)
                BeginRequest();
            if (tick_.requests.empty())
                return score_;
            Send(policy_(tick_));
        }
    }

  private:
    static constexpr uint64_t kProbe = UINT64_MAX; // in place of begun_ms
    struct Message {
        uint64_t begun_ms; // identifies the request
        node_id node;
        uint64_t sent_ms;
    };
    struct Attempt {
        node_id node;
        bool to_owner;
        uint64_t sent_ms;
        std::optional<uint64_t> delay_ms;
    };

    static size_t PositionOf(const outage_request &request, node_id node)
    {
        size_t i = 0;

        while (i + 1 < OUTAGE_NODES && request.list[i].node != node)
            i++;
        return i;
    }

    OutageScore::Losses &LossesAt(uint64_t ms)
    {
        const auto kind = cluster_.KindAt(ms);

        return kind ? score_.by_kind[static_cast<size_t>(*kind)]
                    : score_.without_outage;
    }

    void DeliverReplies()
    {
        const auto due = in_flight_.upper_bound(tick_.now_ms);

        tick_.replies.clear();
        for (auto each = in_flight_.begin(); each != due; ++each) {
            const Message &message = each->second;

            tick_.replies.push_back({message.node, message.sent_ms});
            for (outage_request &request : tick_.requests)
                if (request.begun_ms == message.begun_ms)
                    request.list[PositionOf(request, message.node)].replied =
                        true;
        }
        in_flight_.erase(in_flight_.begin(), due);
    }

    void FinishRequests()
    {
        auto &requests = tick_.requests;

        for (auto request = requests.begin(); request != requests.end();) {
            const bool succeeded =
                std::count_if(std::begin(request->list),
                              std::end(request->list),
                              [](const outage_replica &replica) {
                                  return replica.replied;
                              }) >= OUTAGE_QUORUM;

            if (!succeeded &&
                tick_.now_ms < request->begun_ms + OUTAGE_DEADLINE_MS) {
                ++request;
                continue;
            }
            Count(request->begun_ms, succeeded);
            attempts_.erase(request->begun_ms);
            request = requests.erase(request);
        }
    }

    void Count(uint64_t begun_ms, bool succeeded)
    {
        OutageScore::Losses &losses = LossesAt(begun_ms);
        std::set<node_id> holders;

        for (const Attempt &attempt : attempts_[begun_ms])
            if (attempt.delay_ms)
                holders.insert(attempt.node);
        if (holders.size() < OUTAGE_OWNERS)
            score_.missing_copies += OUTAGE_OWNERS - holders.size();
        score_.succeeded += succeeded;
        if (score_.exhausted_ms) {
            score_.lost_to_budget += !succeeded;
            return;
        }
        losses.requests++;
        if (succeeded)
            return;
        // The first loss usually comes before any policy could have noticed the
        // outage, so a later one is more informative.
        if (++losses.lost <= 10)
            losses.example = HistoryOf(begun_ms);
    }

    std::string HistoryOf(uint64_t begun_ms)
    {
        const std::vector<Attempt> &attempts = attempts_[begun_ms];
        std::string text =
            Format("The request with begun_ms {}{}", begun_ms,
                   attempts.empty() ? " was never sent." : " was sent:");

        for (size_t i = 0; i < attempts.size() && i < OUTAGE_NODES; i++) {
            const Attempt &attempt = attempts[i];

            text += Format(
                "\n  after {} ms to {}{}{}", attempt.sent_ms - begun_ms,
                attempt.to_owner ? "owner " : "fallback node ", attempt.node,
                attempt.delay_ms
                    ? Format(", whose reply took {} ms", *attempt.delay_ms)
                    : ", which never replied");
        }
        if (attempts.size() > OUTAGE_NODES)
            text +=
                Format("\n  and {} more times", attempts.size() - OUTAGE_NODES);
        return text;
    }

    void BeginRequest()
    {
        const auto nodes = cluster_.ListOf(tick_.now_ms);
        outage_request request = {};

        request.begun_ms = tick_.now_ms;
        for (size_t i = 0; i < nodes.size(); i++)
            request.list[i].node = nodes[i];
        tick_.requests.push_back(request);
        score_.requests++;
    }

    void Send(const OutageMessages &messages)
    {
        for (size_t i = 0; i < tick_.requests.size(); i++)
            for (const node_id node : messages.sends.at(i))
                SendRequest(&tick_.requests[i], node);
        for (size_t i = 0; i < messages.probes.size(); i++)
            if (Pay(1)) {
                score_.probes++;
                Transmit(kProbe, messages.probes[i], i);
            }
    }

    void SendRequest(outage_request *request, node_id node)
    {
        const size_t position = PositionOf(*request, node);
        const bool to_owner = position < OUTAGE_OWNERS;
        outage_replica &replica = request->list[position];

        if (!Pay(to_owner ? 1 : OUTAGE_FALLBACK_COST))
            return;
        (to_owner ? score_.to_owners : score_.to_fallbacks)++;
        replica.sent_ms = tick_.now_ms;
        attempts_[request->begun_ms].push_back(
            {node, to_owner, tick_.now_ms,
             Transmit(request->begun_ms, node, replica.sends++)});
    }

    // Charges a message to the budget. Returns false if it cannot be sent.
    bool Pay(uint64_t cost)
    {
        if (!score_.exhausted_ms && score_.Cost() + cost > OUTAGE_BUDGET)
            score_.exhausted_ms = tick_.now_ms;
        if (score_.exhausted_ms)
            return false;
        LossesAt(tick_.now_ms).cost += cost;
        return true;
    }

    // Schedules the reply to a message, if there is one, and returns its delay.
    // `copy` distinguishes repeated messages.
    std::optional<uint64_t> Transmit(uint64_t begun_ms, node_id node,
                                     uint64_t copy)
    {
        const auto delay_ms =
            cluster_.ReplyDelayMs(node, tick_.now_ms, begun_ms << 8 | copy);

        if (delay_ms)
            in_flight_.emplace(tick_.now_ms + *delay_ms,
                               Message{begun_ms, node, tick_.now_ms});
        return delay_ms;
    }

    const OutageCluster &cluster_;
    const OutagePolicy &policy_;
    OutageTick tick_;
    OutageScore score_;
    std::multimap<uint64_t, Message> in_flight_; // by the time of the reply
    std::map<uint64_t, std::vector<Attempt>> attempts_; // by begun_ms
};

} // namespace

uint64_t OutageScore::Cost() const
{
    return to_owners + OUTAGE_FALLBACK_COST * to_fallbacks + probes;
}

void OutageScore::Add(const OutageScore &run)
{
    runs += run.runs;
    requests += run.requests;
    succeeded += run.succeeded;
    to_owners += run.to_owners;
    to_fallbacks += run.to_fallbacks;
    probes += run.probes;
    missing_copies += run.missing_copies;
    lost_to_budget += run.lost_to_budget;
    if (!exhausted_ms)
        exhausted_ms = run.exhausted_ms;
    for (size_t i = 0; i < kOutageKinds; i++) {
        by_kind[i].requests += run.by_kind[i].requests;
        by_kind[i].lost += run.by_kind[i].lost;
        by_kind[i].cost += run.by_kind[i].cost;
        if (by_kind[i].example.empty() && run.by_kind[i].lost > 0)
            by_kind[i].example =
                Format("It is from run {}. {}", runs, run.by_kind[i].example);
    }
}

double OutageScore::TotalCost() const
{
    const uint64_t total = Cost() + OUTAGE_MISSING_COST * missing_copies +
                           OUTAGE_FAILURE_COST * (requests - succeeded);

    return static_cast<double>(100 * total / requests) / 100;
}

double OutageScore::Percent() const
{
    return static_cast<double>(10000 * succeeded / requests) / 100;
}

bool OutageScore::Reaches(uint64_t percent) const
{
    return 100 * succeeded >= percent * requests;
}

std::string OutageScore::Report() const
{
    std::string text = Format(
        "{} % ({} of {} requests) answered, at a total cost of {} per "
        "request\nMissing copies: {}\nBudget used: {} of {} in all runs, for "
        "{} messages to owners, {} to fallback nodes and {} probes",
        TwoDecimals(Percent()), succeeded, requests, TwoDecimals(TotalCost()),
        missing_copies, Cost(), runs * OUTAGE_BUDGET, to_owners, to_fallbacks,
        probes);
    const Losses *worst = &without_outage;
    std::string heading = "\n";

    if (exhausted_ms)
        text += Format("\nA run exhausted its budget at {} ms. In all runs, {} "
                       "requests were lost for lack of budget. Other losses:",
                       *exhausted_ms, lost_to_budget);
    for (size_t i = 0; i < kOutageKinds; i++) {
        const Losses &losses = by_kind[i];
        const std::string name = NameOf(static_cast<OutageKind>(i));

        if (losses.requests == 0)
            continue;
        text += Format("\n  {}:{}{} of {} requests lost, cost {} per request",
                       name, std::string(14 - name.size(), ' '), losses.lost,
                       losses.requests,
                       TwoDecimals(static_cast<double>(losses.cost) /
                                   static_cast<double>(losses.requests)));
        if (losses.lost > worst->lost) {
            worst = &losses;
            heading = "\nAn example of a loss during " + name + ". ";
        }
    }
    return worst->lost > 0 ? text + heading + worst->example : text;
}

OutageScore RunOutages(const OutageCluster &cluster, uint64_t requests,
                       const OutagePolicy &policy)
{
    return OutageSimulation(cluster, policy).Run(requests);
}

} // namespace judge
