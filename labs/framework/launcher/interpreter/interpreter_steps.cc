// interpreter_steps.cc: the commands that choose the simulator's next event.
#include "launcher/interpreter/interpreter.h"

namespace judge
{
namespace
{

std::string ListMessages(const std::vector<WaitingMessage> &messages)
{
    constexpr size_t kMaxListed = 50;
    std::string text = "in flight:";

    for (size_t i = 0; i < std::min(messages.size(), kMaxListed); i++) {
        text += "\n  " + messages[i].description;
        if (!messages[i].key.empty() || !messages[i].numbers.empty())
            text += "   #";
        if (!messages[i].key.empty())
            text += " key " + ScriptWord(messages[i].key);
        if (!messages[i].numbers.empty())
            text += " " + messages[i].numbers;
    }
    if (messages.size() > kMaxListed)
        text += Format("\n  and {} more", messages.size() - kMaxListed);
    return messages.empty() ? "nothing is in flight" : text;
}

bool HasSelectedContents(const NemesisLine &line, const WaitingMessage &message)
{
    for (const std::string &wanted : line.message_numbers)
        if (!(" " + message.numbers + " ").contains(" " + wanted + " "))
            return false;
    return (line.words.empty() || line.words[0] == message.kind) &&
           (line.key.empty() || line.key == message.key);
}

} // namespace

StepControl Interpreter::Steps() const
{
    return StepControl(*stage_.Simulator());
}

bool Interpreter::IsHeld() const
{
    return stage_.Simulator() != nullptr && Steps().IsHeld();
}

void Interpreter::RunHold(const NemesisLine &)
{
    Steps().SetHeld(true);
    checking_ = checking_.value_or(true);
}

void Interpreter::RunRelease(const NemesisLine &)
{
    Steps().SetHeld(false);
    FinishCommand();
}

// ---- Messages ----

void Interpreter::RunMessages(const NemesisLine &)
{
    hooks_.print(ListMessages(Steps().Messages()) + "\n");
}

std::vector<uint64_t> Interpreter::SelectMessages(const NemesisLine &line) const
{
    const std::vector<WaitingMessage> messages = Steps().Messages();
    const size_t position = static_cast<size_t>(line.Number("nth", 1));
    const node_id from = NodeAfter("from", line), to = NodeAfter("to", line);
    std::vector<uint64_t> selected;
    bool matched_local = false;

    for (const WaitingMessage &message : messages) {
        if (!HasSelectedContents(line, message) ||
            (from != 0 && from != message.from) ||
            (to != 0 && to != message.to))
            continue;
        if (message.from == message.to && !line.Has("deliver"))
            matched_local = true;
        else
            selected.push_back(message.number);
    }
    if (selected.size() >= position)
        return line.Has("all") ? selected : std::vector{selected[position - 1]};
    if (!IsHeld())
        throw CommandError(
            "no message matches; 'hold' keeps messages in flight");
    if (selected.empty() && matched_local)
        throw CommandError("a node's message to itself does not cross the "
                           "network; deliver it, or crash the node");
    throw CommandError("no message matches" +
                       (lenient_ ? "" : "; " + ListMessages(messages)));
}

void Interpreter::RunDeliver(const NemesisLine &line)
{
    for (const uint64_t number : SelectMessages(line))
        Steps().Deliver(number);
}

void Interpreter::RunDrop(const NemesisLine &line)
{
    for (const uint64_t number : SelectMessages(line))
        Steps().Drop(number);
}

void Interpreter::RunDuplicate(const NemesisLine &line)
{
    for (const uint64_t number : SelectMessages(line))
        Steps().Duplicate(number);
}

void Interpreter::RunPostpone(const NemesisLine &line)
{
    for (const uint64_t number : SelectMessages(line))
        Steps().Postpone(number, static_cast<uint64_t>(line.Number("by")));
}

// ---- Time ----

void Interpreter::RunFire(const NemesisLine &line)
{
    const node_id node = NodeAfter("fire", line);
    const std::string name = Format("node {}", node);
    const auto timer = Steps().NextTimer(node);

    if (!timer)
        throw CommandError(name + " has no timer");
    if (line.Has("now") && timer->due_us > stage_.NowUs())
        throw CommandError(name + " has no timer that is due now");
    while (NextActionUs() < timer->due_us)
        Tick();
    Steps().FireNextTimer(node);
}

void Interpreter::RunRun(const NemesisLine &line)
{
    const uint64_t until_us =
        stage_.NowUs() + static_cast<uint64_t>(line.Number("run"));

    while (stage_.NowUs() < until_us) {
        Steps().RunUntil(std::min(until_us, NextActionUs()));
        RunDueActions();
    }
}

// ---- Clients ----

void Interpreter::FinishOperation(int op)
{
    const uint64_t deadline_us = stage_.NowUs() + ClientTimeoutUs();

    while (stage_.IsPending(op) && stage_.NowUs() < deadline_us) {
        Steps().Finish(op, std::min(deadline_us, NextActionUs()));
        RunDueActions();
    }
    ReportFinished();
}

void Interpreter::RunFinish(const NemesisLine &line)
{
    std::optional<int> op = last_op_;

    if (!line.words.empty()) {
        auto client = clients_.find(line.words[0]);

        if (client == clients_.end() && line.words[0] == "you")
            client = clients_.find("");
        op = client != clients_.end() ? client->second.last_op : std::nullopt;
    }
    if (!op)
        throw CommandError(
            "there is nothing to finish; name a client that has started a "
            "put or get");
    last_op_ = op;
    if (!line.words.empty())
        op_of_last_line_ = op; // the user chose what `expect` checks
    FinishOperation(*op);
}

void Interpreter::RequireIdle(const Client &client)
{
    if (!client.last_op || !stage_.IsPending(*client.last_op))
        return;
    // If the code has changed since the steps were saved, the operation may
    // need additional messages to complete.
    if (lenient_)
        return FinishOperation(*client.last_op);
    throw CommandError("this client is still waiting for a reply; use another "
                       "name, or 'finish " +
                       ScriptWord(ClientName(client.number)) + "'");
}

// ---- Saved runs ----

void Interpreter::RunLenient(const NemesisLine &)
{
    lenient_ = true;
}

void Interpreter::RunBreakpoint(const NemesisLine &)
{
    // Breakpoints are handled by `make step`, so there is nothing to do here.
}

void Interpreter::RunNoContext(const NemesisLine &)
{
    next_context_.emplace();
}

void Interpreter::RunContext(const NemesisLine &line)
{
    const auto op = static_cast<size_t>(line.Number("context"));
    const History &history = stage_.Operations();

    if (op >= history.size() || history[op].is_put || !Succeeded(history[op]))
        throw CommandError(Format("op {} is not a successful get", op));
    next_context_ = history[op].id;
}

void Interpreter::RunAdmin(const NemesisLine &line)
{
    (void)stage_.Simulator()->AdminJoin(NodeAfter("admin", line) - 1,
                                        node_id(line.Number("member")),
                                        uint32_t(line.Number("weight")));
}

} // namespace judge
