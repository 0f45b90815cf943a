#include "lab5-tail/race_fixture.h"

#include "judge/cases/choices.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <queue>
#include <tuple>

namespace judge
{
namespace
{

constexpr double kServiceUs = 1000, kSlowServiceUs = 1600; // means
constexpr uint64_t kSlotUs = 333000;
constexpr uint64_t kMinPauseUs = 50000, kMaxPauseUs = 150000;

// Maps a random 64-bit number to the interval [0, 1).
double Uniform(uint64_t random)
{
    return static_cast<double>(random >> 11) * 0x1p-53;
}

uint64_t Exponential(double mean, uint64_t random)
{
    return static_cast<uint64_t>(-mean * std::log1p(-Uniform(random)));
}

} // namespace

std::string ShowMs(uint64_t us)
{
    return Format("{}.{} ms", us / 1000, us / 100 % 10);
}

RaceStore::RaceStore(Trial &t, uint32_t nodes, uint32_t replicas)
    : replicas_(replicas), placement_seed_(t.Choose(UINT64_MAX)),
      service_seed_(t.Choose(UINT64_MAX)), pause_seed_(t.Choose(UINT64_MAX)),
      slow_node_(static_cast<uint32_t>(t.Choose(nodes))), nodes_(nodes)
{
    for (uint32_t i = 0; i < nodes; i++) {
        nodes_[i].slot = i;
        std::swap(nodes_[i].slot, nodes_[t.Choose(i + 1)].slot);
    }
}

RaceStore::Pause RaceStore::PauseIn(uint64_t slot) const
{
    // The lengths of each pair of pauses add up to twice the mean.
    const uint64_t spread =
        MixSeed(~pause_seed_, slot / 2) % (kMaxPauseUs - kMinPauseUs);

    return {slot * kSlotUs +
                MixSeed(pause_seed_, slot) % (kSlotUs - kMaxPauseUs),
            slot % 2 == 0 ? kMinPauseUs + spread : kMaxPauseUs - spread};
}

uint64_t RaceStore::PausedUs(uint32_t node, uint64_t from_us,
                             uint64_t to_us) const
{
    uint64_t us = 0;

    for (uint64_t slot = from_us / kSlotUs; slot <= to_us / kSlotUs; slot++) {
        if (slot % Nodes() != nodes_.at(node).slot % Nodes())
            continue;
        const Pause pause = PauseIn(slot);
        const uint64_t from = std::max(from_us, pause.at_us),
                       to = std::min(to_us, pause.at_us + pause.for_us);

        us += to > from ? to - from : 0;
    }
    return us;
}

std::vector<uint32_t> RaceStore::NodesOf(uint64_t get) const
{
    const uint64_t first = MixSeed(placement_seed_, get) % Nodes();
    std::vector<uint32_t> nodes;

    for (uint32_t i = 0; i < replicas_; i++)
        nodes.push_back(static_cast<uint32_t>((first + i) % Nodes()));
    return nodes;
}

uint64_t RaceStore::ReplyTime(uint64_t get, uint32_t node, uint64_t now_us)
{
    Node &at = nodes_.at(node);
    const uint64_t random = MixSeed(MixSeed(service_seed_, node), get);
    uint64_t left =
        1 +
        Exponential(node == slow_node_ ? kSlowServiceUs : kServiceUs, random);

    at.free_us = std::max(at.free_us, now_us);
    for (;;) {
        const Pause pause = PauseIn(at.slot);

        if (at.free_us >= pause.at_us) {
            at.free_us = std::max(at.free_us, pause.at_us + pause.for_us);
            at.slot += Nodes();
            continue;
        }
        if (at.free_us + left <= pause.at_us)
            return at.free_us += left;
        left -= pause.at_us - at.free_us;
        at.free_us = pause.at_us;
    }
}

uint64_t RaceResult::Within(uint64_t us) const
{
    return static_cast<uint64_t>(std::ranges::upper_bound(latencies_us, us) -
                                 latencies_us.begin());
}

void RaceResult::Add(const RaceResult &other)
{
    latencies_us.insert(latencies_us.end(), other.latencies_us.begin(),
                        other.latencies_us.end());
    std::ranges::sort(latencies_us);
    requests += other.requests;
    took_us += other.took_us;
    if (other.slowest_us > slowest_us) {
        slowest_us = other.slowest_us;
        slowest = other.slowest;
    }
}

namespace
{

// Formats a list of alternatives, such as "3, 4 or 5".
std::string AnyOf(const std::vector<uint32_t> &nodes)
{
    std::string text = std::to_string(nodes.front());

    for (size_t i = 1; i < nodes.size(); i++)
        text +=
            (i + 1 == nodes.size() ? " or " : ", ") + std::to_string(nodes[i]);
    return text;
}

class RaceSimulation
{
  public:
    RaceSimulation(Trial &t, StudentRace *client, RaceStore store,
                   const Race &race)
        : t_(t), client_(client), store_(std::move(store)), race_(race)
    {
    }

    RaceResult Run()
    {
        while (result_.latencies_us.size() < race_.gets)
            Step();
        result_.took_us = now_;
        std::ranges::sort(result_.latencies_us);
        return result_;
    }

  private:
    struct Asked {
        uint32_t node;
        uint64_t at_us;
        uint64_t queued; // number of requests already queued at the node
    };
    struct Get {
        uint64_t begun_us;
        std::vector<Asked> asked = {};
        size_t answers = 0;
    };
    using ReplicaAnswer =
        std::tuple<uint64_t, uint64_t, uint32_t>; // arrival time, get, node

    // Processes the next event, which is a new get, a reply or the client's
    // wake-up time.
    void Step()
    {
        const uint64_t next_get_us = Begins();
        const uint64_t next_reply_us =
            in_flight_.empty() ? UINT64_MAX : std::get<0>(in_flight_.top());
        const bool wakes =
            next_us_ && *next_us_ < std::min(next_get_us, next_reply_us);

        if (!wakes && next_get_us == UINT64_MAX && next_reply_us == UINT64_MAX)
            t_.Fail("every get is eventually sent to a node",
                    Format("get {} has not been sent, and race_next reports no "
                           "wake-up time",
                           gets_.begin()->first));
        t_.Expect(!wakes || *next_us_ <= now_ + 60 * 1000 * 1000,
                  "race_next reports a time at most one minute away",
                  "at " + std::to_string(now_) + " us, race_next reported " +
                      std::to_string(next_us_.value_or(0)) + " us");
        now_ = std::max(now_, wakes ? *next_us_
                                    : std::min(next_get_us, next_reply_us));
        if (wakes)
            Wake();
        else if (next_reply_us <= next_get_us)
            TakeAnswer();
        else
            Begin();
    }

    // Returns the start time of the next get, or UINT64_MAX if no get can start
    // yet.
    uint64_t Begins() const
    {
        if (begun_ == race_.gets)
            return UINT64_MAX;
        if (race_.users == 0)
            return race_.begin_us + begun_ * race_.every_us;
        return begun_ < result_.latencies_us.size() + race_.users ? now_
                                                                  : UINT64_MAX;
    }

    void Wake()
    {
        const StudentRace::Requests requests = client_->TimePasses(now_);

        if (requests.asks.empty() && requests.next_us &&
            *requests.next_us <= now_)
            t_.Fail("after a wake-up that sends nothing, race_next reports a "
                    "time in the future",
                    Format("{} us, so the client would spin forever",
                           *requests.next_us));
        if (requests.asks.empty() && ++idle_wakeups_ > 50000)
            t_.Fail("at most 50,000 wake-ups send nothing",
                    Format("another one at {} us", now_));
        Take(requests);
    }

    void Begin()
    {
        const uint64_t get = begun_++;
        const std::vector<uint32_t> nodes = store_.NodesOf(get);

        gets_[get] = {now_};
        if (client_ != nullptr)
            Take(client_->Begin(now_, get, nodes));
        else
            Ask(get, nodes[0]);
    }

    void TakeAnswer()
    {
        const auto [at, number, node] = in_flight_.top();
        const auto get = gets_.find(number);

        in_flight_.pop();
        busy_.at(node)--;
        if (get->second.answers++ == 0) {
            const uint64_t took_us = now_ - get->second.begun_us;

            result_.latencies_us.push_back(took_us);
            if (took_us > result_.slowest_us) {
                result_.slowest_us = took_us;
                result_.slowest = DescribeGet(number, get->second);
            }
        }
        if (client_ != nullptr)
            Take(client_->Answered(now_, number, node));
        if (get->second.answers == get->second.asked.size())
            gets_.erase(get);
    }

    void Take(const StudentRace::Requests &requests)
    {
        for (const StudentRace::Requests::Ask &ask : requests.asks)
            Ask(ask.get, ask.node);
        next_us_ = requests.next_us;
    }

    // The host is untrusted, so validate the get and the node before using
    // them.
    void Ask(uint64_t number, uint32_t node)
    {
        const auto get = gets_.find(number);
        const std::string name = "get " + std::to_string(number);

        t_.Expect(get != gets_.end() && get->second.answers == 0,
                  "race_ask returns a get that has started and has no reply "
                  "yet",
                  name);
        const std::vector<uint32_t> nodes = store_.NodesOf(number);
        std::vector<Asked> &asked = get->second.asked;
        t_.Expect(std::ranges::contains(nodes, node),
                  name + " is sent to one of its replicas: " + AnyOf(nodes),
                  "node " + std::to_string(node));
        t_.Expect(std::ranges::none_of(
                      asked, [node](const Asked &a) { return a.node == node; }),
                  name + " is sent to each node at most once",
                  "node " + std::to_string(node) + " again");
        asked.push_back({node, now_, busy_.at(node)++});
        result_.requests++;
        in_flight_.emplace(store_.ReplyTime(number, node, now_), number, node);
    }

    // Explains the latency of a get that has just received its first reply.
    std::string DescribeGet(uint64_t number, const Get &get) const
    {
        std::string text =
            Format("get {} took {}. It started at {}", number,
                   ShowMs(now_ - get.begun_us), ShowMs(get.begun_us));

        for (const Asked &asked : get.asked) {
            const uint64_t paused_us =
                store_.PausedUs(asked.node, asked.at_us, now_);

            text += Format(" and queried node {} at {} (queue length {}",
                           asked.node, ShowMs(asked.at_us), asked.queued);
            if (paused_us > 0)
                text += ", paused for " + ShowMs(paused_us);
            text += ")";
        }
        return text;
    }

    Trial &t_;
    StudentRace *client_;
    RaceStore store_;
    const Race &race_;
    std::priority_queue<ReplicaAnswer, std::vector<ReplicaAnswer>,
                        std::greater<>>
        in_flight_;
    std::map<uint64_t, Get> gets_; // gets with outstanding replies
    std::vector<uint64_t> busy_ = std::vector<uint64_t>(store_.Nodes());
    std::optional<uint64_t> next_us_;
    RaceResult result_;
    uint64_t now_ = 0, begun_ = 0, idle_wakeups_ = 0;
};

} // namespace

RaceResult Run(Trial &t, StudentRace *client, RaceStore store, const Race &race)
{
    return RaceSimulation(t, client, std::move(store), race).Run();
}

} // namespace judge
