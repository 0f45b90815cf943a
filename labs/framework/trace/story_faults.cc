// story_faults.cc: selects and describes the faults in a story.
#include "judge/support/format.h"
#include "trace/event_text.h"
#include "trace/format.h"
#include "trace/story_phrases.h"
#include "trace/story_steps.h"

namespace judge
{
namespace
{

// Returns a verb phrase for a node fault or recovery, such as "crashes".
std::string FaultPredicate(const StoryScope &scope, size_t index)
{
    const TraceEvent &event = scope.trace.events[index];
    const uint64_t lost =
        event.kind == "crash" ? LostWrites(scope.trace, scope.links, index) : 0;

    if (lost > 0)
        return Format("crashes, losing {} {}", lost,
                      lost == 1 ? "unsynced write" : "unsynced writes");
    if (event.kind == "crash")
        return "crashes";
    if (event.kind == "open")
        return event.code == 0 ? "restarts" : "fails to start";
    if (event.kind == "wipe")
        return "loses all stored data";
    if (event.kind == "fail")
        return OtherField(event, "what") == kFailedByFullDisk
                   ? "runs out of disk space"
                   : "has a disk error";
    if (event.kind == "pause")
        return "is paused";
    if (event.kind == "resume")
        return "resumes";
    if (event.kind == "slow")
        return *event.factor > 1 ? "slows down" : "returns to normal speed";
    if (event.kind == "skew")
        return Format("has a clock skew of {} ms", *event.ms);
    return *event.text;
}

// Returns the groups of nodes that can reach each other once the link changes
// around event `index` are complete. Returns no groups if the cuts do not form
// a partition, for example because one is asymmetric.
std::set<std::set<uint64_t>> PartitionAt(const Trace &trace, size_t index)
{
    std::map<uint64_t, std::set<uint64_t>> reachable;
    std::set<std::set<uint64_t>> groups;

    for (const uint64_t node : trace.run.nodes)
        reachable[node].insert(trace.run.nodes.begin(), trace.run.nodes.end());
    for (size_t i = 0; i < trace.events.size(); i++) {
        const TraceEvent &event = trace.events[i];

        if (i > index && event.kind != trace.events[index].kind)
            break;
        if (event.kind == "cut" && event.from != event.to)
            reachable[*event.from].erase(*event.to);
        else if (event.kind == "join")
            reachable[*event.from].insert(*event.to);
    }
    for (const auto &[node, group] : reachable) {
        for (const uint64_t peer : group)
            if (!reachable.contains(peer) || reachable.at(peer) != group)
                return {};
        groups.insert(group);
    }
    return groups;
}

std::string PartitionClause(const Trace &trace,
                            const std::set<std::set<uint64_t>> &groups)
{
    std::string text;

    if (groups.size() == 1)
        return "all links are restored";
    if (groups.size() == trace.run.nodes.size())
        return "a partition isolates every node";
    for (const std::set<uint64_t> &group : groups)
        text += (text.empty() ? "" : " from ") + NodesPhrase(group);
    return "a partition separates " + text;
}

// Describes links being cut or restored. Senders with the same set of receivers
// are grouped into one clause.
std::string LinksClause(const Trace &trace, const std::vector<size_t> &events)
{
    std::map<uint64_t, std::set<uint64_t>> receivers;
    std::map<std::set<uint64_t>, std::set<uint64_t>> senders;
    std::vector<std::string> links;

    for (const size_t index : events)
        receivers[*trace.events[index].from].insert(*trace.events[index].to);
    for (const auto &[from, to] : receivers)
        senders[to].insert(from);
    const bool is_cut = trace.events[events[0]].kind == "cut";
    const auto &[side, other_side] = *senders.begin();
    if (senders.size() == 2 && senders.rbegin()->first == other_side &&
        senders.rbegin()->second == side)
        return NodesClause(
            side, (is_cut ? "is cut off from " : "is reconnected to ") +
                      NodesPhrase(other_side));
    if (senders.size() > 1)
        if (const auto groups = PartitionAt(trace, events.back());
            !groups.empty())
            return PartitionClause(trace, groups);
    for (const auto &[to, from] : senders)
        links.push_back(NodesPhrase(from) +
                        (is_cut ? " can no longer reach " : " can reach ") +
                        NodesPhrase(to) + (is_cut ? "" : " again"));
    return ListPhrase(links);
}

// In a lab's own protocol, a message without a key, such as a vote, may affect
// any key.
bool MayAffectStory(const StoryScope &scope, size_t index)
{
    return scope.keys.empty() || scope.Follows(index) ||
           (scope.trace.run.HasOwnProtocol() && scope.trace.events[index].m &&
            !scope.KeyOf(index));
}

// Returns the nodes involved in the story, including message recipients.
std::set<uint64_t> NodesInvolved(const StoryScope &scope)
{
    std::set<uint64_t> nodes;

    for (size_t i = 0; i <= scope.end && i < scope.trace.events.size(); i++) {
        const TraceEvent &event = scope.trace.events[i];

        if (i < scope.end && !MayAffectStory(scope, i) &&
            !scope.handlers.contains(i))
            continue;
        for (const auto &node : {event.n, event.to})
            if (node)
                nodes.insert(*node);
    }
    return nodes;
}

} // namespace

std::set<size_t> RelevantFaults(const StoryScope &scope)
{
    const std::set<uint64_t> nodes = NodesInvolved(scope);
    // The event that started each active fault, keyed by fault kind and nodes.
    std::map<std::string, size_t> active;
    std::set<size_t> faults;
    // Any fault may matter to a lab's own protocol. Shrinking removes most of
    // those that do not.
    const bool shows_all = scope.trace.run.HasOwnProtocol();
    size_t last_result = 0;
    const auto id = [](const char *kind, uint64_t node, uint64_t peer = 0) {
        return kind + NodeName(node) + NodeName(peer);
    };
    const auto blame = [&](const std::string &fault) {
        if (active.contains(fault))
            faults.insert(active[fault]);
    };
    // Include a recovery only if the corresponding fault was included.
    const auto update = [&](const std::string &fault, bool starts, size_t i) {
        if (starts)
            active.emplace(fault, i);
        else if (const auto start = active.extract(fault);
                 start && faults.contains(start.mapped()))
            faults.insert(i);
        if (starts && shows_all)
            faults.insert(i);
    };

    for (size_t i = 0; i < scope.end; i++) {
        const TraceEvent &event = scope.trace.events[i];
        const TraceEvent *message = scope.MessageOf(i);
        const std::string &kind = event.kind;

        if (kind == "return" || kind == "abandon")
            last_result = i;
        // Omit a pause if no operation completed during it, because its only
        // effect was to delay messages.
        if (kind == "resume" && !scope.shows_timers && !shows_all)
            if (const auto pause = active.find(id("pause", *event.n));
                pause != active.end() && pause->second > last_result)
                faults.erase(pause->second);
        if (kind == "cut" || kind == "join")
            update(id("cut", *event.from, *event.to), kind == "cut", i);
        else if (kind == "pause" || kind == "resume")
            update(id("pause", *event.n), kind == "pause", i);
        else if (kind == "slow")
            update(id("slow", *event.n), *event.factor > 1, i);
        else if (kind == "crash" || kind == "open")
            update(id("crash", *event.n), kind == "crash", i);
        if (event.n && nodes.contains(*event.n) &&
            (kind == "crash" || kind == "wipe" || kind == "fail" ||
             kind == "skew" || (kind == "open" && event.code != 0) ||
             event.text == kStartsLying || event.text == kStopsLying))
            faults.insert(i);
        if (!MayAffectStory(scope, i))
            continue;
        if (event.why == "cut" && message != nullptr)
            blame(id("cut", *message->n, *message->to));
        if (kind == "send" || kind == "invoke")
            blame(id("pause", event.to.value_or(*event.n)));
        if (kind == "send" && scope.shows_timers)
            blame(id("slow", *event.n));
    }
    return faults;
}

StoryStep NetworkFaultStep(const StoryScope &scope, size_t index)
{
    const std::string &kind = scope.trace.events[index].kind;
    const size_t send = kind == "send" ? index : scope.links.events[index].send;
    const TraceEvent &message = scope.trace.events[send];
    StoryStep step = {"message", message.n, "", {index}};

    AppendSentence(&step.text, "the message " + MessagePhrase(scope, send) +
                                   " from " + NodesPhrase({*message.n}) +
                                   " to " + NodesPhrase({*message.to}) +
                                   (kind == "lose"   ? " is lost"
                                    : kind == "copy" ? " is duplicated"
                                                     : " is delayed"));
    step.rank = StoryStep::kEvidence;
    return step;
}

StoryStep FaultStep(const StoryScope &scope, const std::vector<size_t> &events)
{
    const std::vector<TraceEvent> &all = scope.trace.events;
    StoryStep step = {"fault", all[events[0]].n, "", events};
    std::set<uint64_t> previous; // the subject of the last sentence

    for (size_t at = 0; at < events.size();) {
        const TraceEvent &first = all[events[at]];
        const bool is_link = first.kind == "cut" || first.kind == "join";
        const std::string predicate =
            is_link ? "" : FaultPredicate(scope, events[at]);
        std::vector<size_t> alike;
        std::set<uint64_t> nodes;

        for (; at < events.size() && all[events[at]].kind == first.kind &&
               (is_link || FaultPredicate(scope, events[at]) == predicate);
             at++) {
            alike.push_back(events[at]);
            if (!is_link)
                nodes.insert(*all[events[at]].n);
        }
        const std::string clause = is_link ? LinksClause(scope.trace, alike)
                                           : NodesClause(nodes, predicate);

        if (!is_link && nodes == previous)
            step.text.insert(step.text.size() - 1,
                             ", then" +
                                 clause.substr(NodesPhrase(nodes).size()));
        else
            AppendSentence(&step.text, clause);
        previous = nodes;
        if (first.kind == "crash" || first.kind == "wipe" ||
            (first.kind == "cut" && alike.size() > 1))
            step.rank = StoryStep::kState;
    }
    // In a lab's own protocol, faults outrank changes in reported values.
    if (scope.trace.run.HasOwnProtocol())
        step.rank = StoryStep::kEvidence;
    return step;
}

} // namespace judge
