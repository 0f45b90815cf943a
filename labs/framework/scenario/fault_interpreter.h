// fault_interpreter.h: executes fault commands. It is shared by the prompt,
// scenarios and the tests' fault scripts.
//
// Every fault has an ID, and its `for` clause ends only that fault. A node or
// link recovers when its last fault ends. If overlapping faults set a value,
// such as a latency, the newest one applies.
#pragma once

#include "scenario/fault_target.h"

#include <functional>
#include <list>

namespace judge
{

class FaultInterpreter
{
  public:
    using Kind = ActiveFault::Kind;

    // Explains why a command failed or had no effect.
    struct Problem {
        const NemesisLine *line;
        std::string text;
        bool is_redundant = false; // the nodes already had the requested state
    };

    explicit FaultInterpreter(FaultTarget &target) : target_(target)
    {
    }

    // Runs one repetition of a line, which must outlive this object. `any_node`
    // picks a node for `any`.
    void Apply(const NemesisLine &line, uint64_t round,
               const std::function<uint32_t()> &any_node);
    // Ends a fault, unless a command such as `heal` has already ended it.
    void End(uint64_t id);

    // Returns the node's newest active fault of that kind, or null.
    const ActiveFault *Find(Kind kind, uint32_t node) const;
    DirectedLinks CutLinks() const;

    // Records a Problem for each fault that was armed but never triggered.
    void CheckTriggered();
    std::vector<Problem> TakeProblems();

  private:
    // One repetition of a line, with its nodes selected.
    struct Action {
        const NemesisLine &line;
        std::vector<uint32_t> nodes, others;
    };

    // These return whether the command had any effect (fault_commands.cc).
#define FAULT(id, ...) bool Apply##id(const Action &action);
#include "scenario/commands.def"
    bool Dispatch(const Action &action);
    bool IsRedundant(const Action &action) const;
    static DirectedLinks LinksOf(const Action &action);
    void ChangeMembership(const NemesisLine &line, uint32_t who, bool joins);

    // Adds a fault, schedules its end, and updates the target.
    void Begin(Kind kind, const NemesisLine &line, uint32_t node,
               DirectedLinks links = {});
    // Updates the target after `changed` has been added or removed.
    void Update(const ActiveFault &changed);
    // Returns whether the node has a fault of this kind with no time limit.
    bool IsPermanent(Kind kind, uint32_t node) const;
    // Removes a node's faults without updating the target.
    void Forget(Kind kind, uint32_t node);
    void CheckTriggered(const ActiveFault &fault);
    void Record(const std::string &fault, std::optional<uint64_t> for_us = {});
    std::string DescribeNoEffect(const Action &action) const;

    FaultTarget &target_;
    std::list<ActiveFault> active_; // oldest first
    uint64_t next_id_ = 0;
    std::set<const NemesisLine *> effective_; // lines that have had an effect
    std::vector<Problem> problems_;
};

} // namespace judge
