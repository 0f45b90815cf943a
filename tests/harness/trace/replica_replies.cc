#include "harness/trace/replica_replies.h"

#include <algorithm>
#include <cstdio>
#include <set>

namespace judge
{
namespace
{

// Returns whether a get's coordinator read its local store. This is inferred
// when the coordinator sent requests to only N - 1 other nodes.
bool LooksIntoItsOwn(const Trace &trace, const TraceLinks &links,
                     const OperationLink &operation)
{
    const TraceEvent &invoke = trace.events[operation.invoke];
    std::set<uint64_t> asked;

    for (size_t i = operation.invoke; i < operation.reply; i++) {
        const TraceEvent &event = trace.events[i];

        if (event.kind == "send" && event.n == invoke.n && event.to &&
            event.label && *event.label == "versions?" &&
            links.events[i].op == invoke.op)
            asked.insert(*event.to);
    }
    return asked.size() + 1 == trace.run.n && asked.count(*invoke.n) == 0;
}

// Returns the number of replicas that must hold a value before a get in lab 2's
// register may return it. Requires R <= N.
uint64_t HoldersWanted(const TraceRun &run)
{
    return std::min(run.w, run.n - run.r + 1);
}

// The version that a get in lab 2's register returns, and the nodes that are
// known to hold it.
struct Returned {
    // The counter is 0 if the key has never been written.
    std::pair<uint64_t, uint64_t> version;
    std::set<std::string> holders;
};

Returned WhatIsReturned(const std::vector<ReplicaAnswers> &all)
{
    Returned returned;

    // Late replies did not affect the result.
    for (const ReplicaAnswers &it : all)
        for (size_t i = 0; i + it.late < it.versions.size(); i++)
            returned.version = std::max(returned.version, it.versions[i]);
    // Count both the replicas that acknowledged the write-back and those that
    // already had the version.
    for (const ReplicaAnswers &it : all)
        for (size_t i = 0; i < it.from.size(); i++)
            if (it.label == "stored" ||
                (i < it.versions.size() && it.versions[i] == returned.version))
                returned.holders.insert(
                    it.from[i].substr(0, it.from[i].find(' ')));
    return returned;
}

// Returns whether a put in lab 3's store completed before any "merged" reply
// arrived.
bool LooksUnmerged(const Trace &trace, const OperationLink &operation,
                   const std::vector<ReplicaAnswers> &all)
{
    return trace.run.w > 0 && !trace.run.program.empty() &&
           trace.run.program != "register" && trace.run.program != "masking" &&
           IsPut(trace, operation) &&
           std::none_of(all.begin(), all.end(), [](const ReplicaAnswers &it) {
               return it.label == "merged" || it.label == "forwarded" ||
                      it.quorum == "W";
           });
}

// Returns whether the coordinator wrote the put to its local store. No message
// reports such a write.
bool StoresItself(const Trace &trace, const TraceLinks &links,
                  const OperationLink &operation)
{
    const TraceEvent &invoke = trace.events[operation.invoke];

    for (size_t i = operation.invoke; i < operation.reply; i++)
        if (trace.events[i].kind == "put" && trace.events[i].n == invoke.n &&
            links.events[i].op == invoke.op)
            return true;
    return false;
}

// Returns the entry for a put with no "merged" replies. Only the coordinator
// can have stored the put.
ReplicaAnswers Unmerged(const Trace &trace, const TraceLinks &links,
                        const OperationLink &operation)
{
    const TraceEvent &invoke = trace.events[operation.invoke];
    ReplicaAnswers answers = {"merged", "W", trace.run.w, {}};

    if (StoresItself(trace, links, operation))
        answers.from = {NodeName(*invoke.n) + " (itself)"};
    return answers;
}

// For a get in lab 2's register that received no "stored" replies, returns the
// number of replicas that it still had to write back to.
uint64_t LeftToWriteBack(const Trace &trace, const OperationLink &operation,
                         const std::vector<ReplicaAnswers> &all)
{
    const TraceRun &run = trace.run;

    if (run.program != "register" || all.size() != 1 ||
        all.front().label != "value" || run.n < run.r ||
        IsPut(trace, operation))
        return 0;
    const Returned returned = WhatIsReturned(all);
    const uint64_t wanted = HoldersWanted(run);

    return returned.version.first == 0
               ? 0
               : wanted - std::min<uint64_t>(wanted, returned.holders.size());
}

// Returns the event at which the coordinator began its write phase, or the
// reply to the client if it never did. Read replies that arrive after this
// event are late.
size_t BeginOfWriting(const Trace &trace, const TraceLinks &links,
                      const OperationLink &operation)
{
    const TraceEvent &invoke = trace.events[operation.invoke];

    for (size_t i = operation.invoke; i < operation.reply; i++) {
        const TraceEvent &event = trace.events[i];

        if (event.kind == "send" && event.n == invoke.n && event.label &&
            (*event.label == "store" || *event.label == "merge") &&
            links.events[i].op == invoke.op)
            return i;
    }
    return operation.reply;
}

// Adds entries for the kinds of reply that a successful operation required but
// never received. They go first, because they point to the bug.
void AddUnsaid(const Trace &trace, const TraceLinks &links,
               const OperationLink &operation, std::vector<ReplicaAnswers> *all)
{
    const bool unasked =
        BeginOfWriting(trace, links, operation) == operation.reply;

    if (trace.run.w > 0 && IsPut(trace, operation) && !all->empty() &&
        (all->front().label == "version" || all->front().label == "value") &&
        all->front().quorum != "W")
        all->insert(all->begin(), {"stored", "W", trace.run.w, {}, 0, unasked});
    if (LooksUnmerged(trace, operation, *all))
        all->insert(all->begin(), Unmerged(trace, links, operation));
    if (const uint64_t left = LeftToWriteBack(trace, operation, *all))
        all->insert(all->begin(), {"stored", "", left, {}, 0, unasked});
}

} // namespace

std::vector<ReplicaAnswers> ReplicaAnswersTo(const Trace &trace,
                                             const TraceLinks &links,
                                             const OperationLink &operation)
{
    std::vector<ReplicaAnswers> all; // ordered by first arrival

    if (operation.reply == kNoEvent || operation.invoke == kNoEvent)
        return all;
    const size_t writing = BeginOfWriting(trace, links, operation);
    for (const size_t index : operation.answers) {
        const TraceEvent &send = trace.events[links.events[index].send];
        // A fallback node counts as a replica.
        const std::string label =
            *send.label == "hinted" ? "merged" : *send.label;
        std::string from = NodeName(*trace.events[index].from);
        auto kind =
            std::find_if(all.begin(), all.end(), [&](const ReplicaAnswers &it) {
                return it.label == label;
            });

        if (kind == all.end()) {
            // For a put, "versions" replies only identify a live replica to
            // forward to, so no quorum applies.
            const std::string quorum =
                label == "versions" && IsPut(trace, operation)
                    ? ""
                    : QuorumOf(label);

            kind = all.insert(all.end(), {label,
                                          quorum,
                                          quorum == "R"   ? trace.run.r
                                          : quorum == "W" ? trace.run.w
                                                          : 0,
                                          {}});
        }
        for (const auto &[name, value] : send.others)
            if (name == "owner")
                from += " for n" + value;
        const std::string version = VersionOf(send);
        unsigned long long counter = 0, writer = 0;

        kind->from.push_back(from +
                             (version.empty() ? "" : " (" + version + ")"));
        if (kind->quorum == "R" && index > writing)
            kind->late++;
        if (std::sscanf(version.c_str(), "%llu.%llu", &counter, &writer) == 2)
            kind->versions.emplace_back(counter, writer);
    }
    // A coordinator accesses its local store without sending a message, so add
    // it to the list.
    const std::string self = NodeName(*trace.events[operation.invoke].n);
    for (ReplicaAnswers &it : all)
        if (((it.label == "merged" &&
              (!IsPut(trace, operation) ||
               StoresItself(trace, links, operation))) ||
             (it.label == "versions" && !IsPut(trace, operation) &&
              LooksIntoItsOwn(trace, links, operation))) &&
            std::find(it.from.begin(), it.from.end(), self) == it.from.end())
            it.from.insert(it.from.begin(), self + " (itself)");
    if (!IsPut(trace, operation) && trace.run.n >= trace.run.r &&
        WhatIsReturned(all).holders.size() >= HoldersWanted(trace.run))
        for (ReplicaAnswers &it : all)
            if (it.quorum == "W")
                it.quorum = "", it.wanted = 0;
    // List the write quorum first for a successful put, since that is the
    // guarantee given to the client.
    if (IsPut(trace, operation) && trace.events[operation.reply].code == 0)
        std::stable_partition(
            all.begin(), all.end(),
            [](const ReplicaAnswers &it) { return it.quorum == "W"; });
    if (trace.events[operation.reply].code == 0)
        AddUnsaid(trace, links, operation, &all);
    return all;
}

std::string WantedWords(const ReplicaAnswers &answers)
{
    return answers.quorum.empty()
               ? std::to_string(answers.wanted) +
                     " more should have held that version"
               : answers.quorum + "=" + std::to_string(answers.wanted);
}

std::string WhoAnswered(const ReplicaAnswers &answers)
{
    const size_t in_time = answers.from.size() - answers.late;
    std::string words;

    for (size_t i = 0; i < answers.from.size(); i++)
        words += (i == in_time ? (i == 0 ? "; late: " : ", late: ")
                  : i == 0     ? ": "
                               : ", ") +
                 answers.from[i];
    return words;
}

std::string ReplicaAnswerWords(const Trace &trace, const TraceLinks &links,
                               const OperationLink &operation)
{
    std::string words;

    for (const ReplicaAnswers &it : ReplicaAnswersTo(trace, links, operation)) {
        const size_t nodes = it.from.size() - it.late;

        words += (words.empty() ? "\"" : "; \"") + it.label + "\" from " +
                 (nodes == 0 ? "no" : std::to_string(nodes)) +
                 (nodes > 1 ? " nodes" : " node") +
                 (it.wanted == 0 ? "" : " (" + WantedWords(it) + ")") +
                 WhoAnswered(it);
    }
    return words;
}

} // namespace judge
