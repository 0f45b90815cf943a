// invariant.h: lets a lab declare invariants, in invariants.cc in the folder of
// its tests. The simulator checks them in tests, scenarios and the debugger,
// and stops the run at the first violation.
//
//     struct Leaders {
//         std::map<uint64_t, SentMessage> first_append; // by term
//     };
//
//     LAB_INVARIANT("raft", Harm::Unsafe, "a term has at most one leader")
//     {
//         auto &first_append = run.State<Leaders>().first_append;
//
//         for (const SentMessage &sent : run.Sent(RAFT_APPEND)) {
//             const SentMessage &first =
//                 first_append.emplace(sent.raft_term, sent).first->second;
//
//             if (first.from != sent.from)
//                 run.Break("Another node led this term at " +
//                           At(first.event) + ".");
//         }
//     }
//
// An invariant runs after every handler, after every crash, and before time
// advances. Nodes are passed by ID, starting at 1. invariants.cc is also linked
// into the tools, so it cannot call the functions of the lab's fixtures.
#pragma once

#include "consistency/history.h"
#include "judge/support/harm.h"
#include "simulator/node_host.h"
#include "simulator/owned_message.h"

#include <any>
#include <typeindex>

namespace judge
{

struct SentMessage : OwnedMessage {
    node_id from = 0, to = 0;
    uint64_t event = 0; // the trace event number of this send
};

// An invariant's view of a run.
class CheckedRun
{
  public:
    virtual ~CheckedRun() = default;

    virtual const std::vector<node_id> &Nodes() const = 0;
    virtual bool IsUp(node_id node) const = 0;
    // Returns a node's store, including unsynced writes. The node may be down.
    virtual const Entries &Stored(node_id node) const = 0;
    // Returns a value that the node reported after its last handler (`reports`
    // in lab.toml), or an empty string. The value may be false, because student
    // code supplies it. It is out of date if it depends on the time, as a lease
    // does.
    virtual std::string Reported(node_id node,
                                 const std::string &name) const = 0;
    virtual const History &Operations() const = 0;

    // Returns the messages of one kind that were sent since the previous check.
    virtual std::vector<SentMessage> Sent(message_kind kind) const = 0;
    // Returns the number of the latest event in the trace.
    virtual uint64_t LatestEvent() const = 0;

    virtual uint64_t NowMs() const = 0;
    // Returns how long the cluster has been fault-free. Faults include lost and
    // delayed messages, and jitter, so call World::Quiet after World::Run to
    // check progress. Up to `max_down` nodes may be down, but every crash or
    // restart resets the time to 0.
    virtual uint64_t FaultFreeMs(size_t max_down = 0) const = 0;

    // Returns this run's only object of type T, which is created on first use.
    // All invariants share it, so define a struct for each purpose.
    template <typename T>
    T &State()
    {
        std::any &state = states_[typeid(T)];

        return state.has_value() ? std::any_cast<T &>(state)
                                 : state.emplace<T>();
    }

    // Fails the run. `seen` describes what happened. The failure's story
    // includes each event that `seen` names with At(event).
    [[noreturn]] virtual void Break(const std::string &seen) = 0;

  private:
    std::map<std::type_index, std::any> states_;
};

struct Invariant {
    const char *program;
    Harm harm; // Unsafe for a safety rule, and None for a rule about progress
    const char *sentence;
    void (*check)(CheckedRun &run);
};

// Always returns true, so that the result can initialize a static variable.
bool RegisterInvariant(const Invariant &invariant);

#define LAB_INVARIANT(...) LAB_INVARIANT_AT(__LINE__, __VA_ARGS__)
#define LAB_INVARIANT_AT(line, ...) LAB_INVARIANT_NUMBERED(line, __VA_ARGS__)
#define LAB_INVARIANT_NUMBERED(number, ...)                                    \
    static void CheckInvariant##number(::judge::CheckedRun &run);              \
    static const bool invariant_##number##_is_registered =                     \
        ::judge::RegisterInvariant({__VA_ARGS__, CheckInvariant##number});     \
    static void CheckInvariant##number(::judge::CheckedRun &run)

} // namespace judge
