// interpreter_faults.cc: applies faults and membership changes, and checks
// whether a cluster can run a line.
#include "harness/interpreter/interpreter.h"

extern "C" {
#include "runtime/programs.h"
}

#include <algorithm>

namespace judge
{

bool NeedsSimulator(const NemesisLine &line)
{
    if (line.kind != NemesisLine::Kind::Act)
        return line.kind != NemesisLine::Kind::Step;
    const std::string verb = line.verb->name;

    return verb == "skew" || verb == "fill" || verb == "fail" || line.after ||
           line.keep > 0 || line.after_events > 0;
}

void CheckLine(const NemesisLine &line, const NodeSetup &setup, bool simulated)
{
    const std::string verb = line.verb != nullptr ? line.verb->name : "";
    const bool is_dynamo = program_is_dynamo(setup.program.c_str());
    std::vector<uint32_t> nodes = line.nodes.listed;

    if ((verb == "join" || verb == "leave") && !is_dynamo)
        throw CommandError(
            "this store has a fixed membership; nodes join and leave in lab 4");
    nodes.insert(nodes.end(), line.others.listed.begin(),
                 line.others.listed.end());
    nodes.push_back(line.step.node);
    for (const uint32_t node : nodes)
        if (node > setup.members.size())
            throw CommandError("there is no node " + std::to_string(node) +
                               "; the nodes are 1 to " +
                               std::to_string(setup.members.size()));
    if (!simulated && NeedsSimulator(line))
        throw CommandError("this fault exists only in the simulator; put it in "
                           "a scenario file and run the file without REAL=1");
    if ((verb == "join" || verb == "leave") && setup.gossip_ms == 0)
        throw CommandError(
            "this cluster has a fixed membership; start it with an option "
            "such as FIRST=4, which sets the number of initial members");
    if (line.kind == NemesisLine::Kind::Step &&
        line.step.kind == ScenarioStep::Kind::Settle && !is_dynamo)
        throw CommandError(
            "this store has no background repair; 'settle' is for lab 4");
}

std::vector<node_id> Interpreter::Select(const NemesisNodes &nodes,
                                         uint64_t round,
                                         const std::vector<node_id> &first_side)
{
    const std::vector<node_id> all = stage_.Nodes();
    std::vector<node_id> selected;

    switch (nodes.who) {
    case NemesisNodes::Who::Listed:
        return nodes.listed;
    case NemesisNodes::Who::Any:
        return {all[random_() % all.size()]};
    case NemesisNodes::Who::Each:
        return {all[round % all.size()]};
    case NemesisNodes::Who::All:
        return all;
    case NemesisNodes::Who::Others:
        break;
    }
    for (const node_id node : all)
        if (std::count(first_side.begin(), first_side.end(), node) == 0)
            selected.push_back(node);
    return selected;
}

void Interpreter::Fault(const NemesisLine &line, uint64_t round)
{
    const std::string verb = line.verb->name;
    const std::vector<node_id> nodes = Select(line.nodes, round);

    if (verb == "heal") {
        cuts_.clear();
        stage_.Heal();
    } else if (verb == "cut") {
        const std::vector<node_id> others = Select(line.others, round, nodes);

        SetCuts(nodes, others, line.one_way, true);
        if (line.for_us)
            At(stage_.NowUs() + *line.for_us, [this, nodes, others, &line] {
                SetCuts(nodes, others, line.one_way, false);
            });
    } else {
        for (const node_id node : nodes)
            ApplyNodeFault(line, node);
    }
    if (!line.scheduled)
        stage_.Settle();
}

void Interpreter::SetCuts(const std::vector<node_id> &from,
                          const std::vector<node_id> &to, bool one_way,
                          bool cut)
{
    for (const node_id sender : from)
        for (const node_id receiver : to) {
            if (sender == receiver)
                continue;
            stage_.SetCut(sender, receiver, cut);
            if (cut)
                cuts_.insert({sender, receiver});
            else
                cuts_.erase({sender, receiver});
        }
    if (!one_way)
        SetCuts(to, from, true, cut);
}

// A fault that does not apply, such as crashing a node that is already down,
// has no effect.
void Interpreter::ApplyNodeFault(const NemesisLine &line, node_id node)
{
    const std::string verb = line.verb->name;
    const auto restart = [this, node] {
        if (!stage_.IsUp(node))
            stage_.Restart(node);
    };
    const auto resume = [this, node] {
        if (stage_.IsPaused(node))
            stage_.Resume(node);
    };
    std::function<void()> undo;

    if (verb == "crash" && stage_.IsUp(node)) {
        stage_.Crash(node);
        undo = restart;
    } else if (verb == "restart" && !stage_.IsUp(node)) {
        restart();
    } else if (verb == "pause" && stage_.IsRunning(node)) {
        stage_.Pause(node);
        undo = resume;
    } else if (verb == "resume" && stage_.IsPaused(node)) {
        resume();
    } else if (verb == "wipe") {
        stage_.Wipe(node);
        undo = restart;
        if (!line.for_us)
            restart();
    } else if (verb == "slow") {
        stage_.Slow(node, static_cast<uint32_t>(line.by));
        undo = [this, node] { stage_.Slow(node, 1); };
    } else if (verb == "join" || verb == "leave") {
        ChangeMembership(node, verb == "join");
        undo = [this, node, verb] { ChangeMembership(node, verb != "join"); };
    } else if (!line.scheduled && line.nodes.who == NemesisNodes::Who::Listed) {
        hooks_.print("nothing to " + verb + ": node " + std::to_string(node) +
                     " is " +
                     (stage_.IsRunning(node) ? "running"
                      : stage_.IsUp(node)    ? "paused"
                                             : "down") +
                     "\n");
    }
    if (undo && line.for_us)
        At(stage_.NowUs() + *line.for_us, undo);
}

// Sends the request to the affected node or, if that node is not running, to
// the next running node.
void Interpreter::ChangeMembership(node_id who, bool joins)
{
    const size_t count = stage_.Nodes().size();
    const std::string name = "node " + std::to_string(who);
    std::optional<int> code;

    for (size_t i = 0; i < count && !code; i++)
        if (const node_id node = node_id((who - 1 + i) % count + 1);
            stage_.IsRunning(node))
            code = stage_.ChangeMembership(node, who, joins);
    if (!code)
        throw CommandError("no node is running; type 'heal'");
    if (code == DYN_EEXIST || code == DYN_ENOENT)
        throw CommandError(
            name + (joins ? " is already a member" : " is not a member"));
    if (code == DYN_ERANGE)
        throw CommandError(
            name + " cannot leave, because fewer than N members would remain");
    if (code != DYN_OK)
        throw CommandError(std::string("the node rejected the change with ") +
                           dyn_error_name(*code));
}

} // namespace judge
