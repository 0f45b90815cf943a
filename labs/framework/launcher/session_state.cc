#include "launcher/session_state.h"

#include "cluster/stage/replicas.h"
#include "trace/escapes.h"
#include "trace/event_text.h"

#include <sstream>

namespace judge
{

using nlohmann::json;

static std::string DisplayedKey(const std::string &key)
{
    return Readable(TraceBytes(key));
}

static json FindingJson(const Finding &finding)
{
    const char *const verdicts[] = {"holds", "broken", "undecided"};

    return {{"verdict", verdicts[int(finding.verdict)]},
            {"rule", finding.rule},
            {"text", finding.text},
            {"pattern", finding.pattern},
            {"ops", finding.operations}};
}

void SessionState::AddEvents(json *reply)
{
    const std::string &trace = run_.stage.Simulator()->Trace().Text();
    std::istringstream lines(trace.substr(reported_bytes_));

    reported_bytes_ = trace.size();
    for (std::string line; std::getline(lines, line);) {
        json event = json::parse(line);

        if (const int client = event.value("client", -1); client >= 0)
            event["name"] = TraceBytes(run_.interpreter.ClientName(client));
        if (event.contains("trace"))
            (*reply)["head"] = std::move(event);
        else
            (*reply)["events"].push_back(std::move(event));
    }
}

std::string SessionState::FinishLine(const Operation &operation) const
{
    return "finish " +
           ScriptWord(run_.interpreter.ClientName(operation.client));
}

json SessionState::PendingOperations() const
{
    json pending = json::array();

    for (const Operation &operation : run_.stage.Operations()) {
        if (operation.returned != kNever || !run_.stage.IsPending(operation.id))
            continue;
        const std::string client =
            run_.interpreter.ClientName(operation.client);

        pending.push_back({{"op", operation.id},
                           {"client", Readable(TraceBytes(client))},
                           {"node", operation.node},
                           {"do", operation.is_put ? "put" : "get"},
                           {"key", TraceBytes(operation.key)},
                           {"value", TraceBytes(operation.value)},
                           {"finish", FinishLine(operation)}});
    }
    return pending;
}

// Returns the client operations that have finished since the previous call.
json SessionState::TakeResults()
{
    json results = json::array();

    for (const Operation &operation : run_.stage.Operations()) {
        if (operation.client < 0 || run_.stage.IsPending(operation.id) ||
            !reported_results_.insert(operation.id).second)
            continue;
        const std::string request =
            ScriptWord(run_.interpreter.ClientName(operation.client)) +
            (operation.is_put ? " put " : " get ") + ScriptWord(operation.key) +
            (operation.is_put ? " " + ScriptWord(operation.value) : "");

        results.push_back(
            {{"request", request},
             {"outcome", OutcomeOf(operation)},
             {"finish", FinishLine(operation)},
             {"is_latest", run_.interpreter.IsLatestOfClient(operation.id)}});
    }
    return results;
}

void SessionState::AddProgress(json *reply)
{
    const History &history = run_.stage.Operations();
    const std::vector<node_id> nodes = run_.stage.Nodes();

    AddEvents(reply);
    (*reply)["lab"] = LabOf(run_.stage.SetupOf(1).program);
    (*reply)["now_us"] = run_.stage.NowUs();
    (*reply)["held"] = steps_.IsHeld();
    (*reply)["pending"] = PendingOperations();
    (*reply)["ended"] = TakeResults();
    if (const auto op = run_.interpreter.SelectedOperation())
        (*reply)["selected"] = FinishLine(history[size_t(*op)]);
    if (!history.empty())
        (*reply)["last_key"] = ScriptWord(history.back().key);
    (*reply)["history"] = FindingJson(run_.interpreter.HistoryVerdict());
    if (const auto &limitation = run_.interpreter.ShownLimitation())
        (*reply)["limitation"] = {
            {"cause", limitation->cause},
            {"reason", limitation->reason},
            {"anomaly", FindingJson(limitation->anomaly)}};
    for (const node_id from : nodes)
        for (const node_id to : nodes)
            if (steps_.IsCut(from, to))
                (*reply)["cuts"].push_back({from, to});
}

// Lists each node's store entries for the keys that clients have used. If a
// node has no such entries, lists its entries without filtering.
void SessionState::ListRawEntries()
{
    for (const node_id node : run_.stage.Nodes()) {
        const auto add_entries = [&](const std::string &suffix) {
            for (const auto &[key, text] :
                 RawEntriesAt(run_.stage, node, suffix))
                stores_[node].entries.push_back(
                    {{"key", Readable(key)}, {"text", text}});
        };

        stores_[node] = {};
        for (const std::string &key : run_.interpreter.Keys())
            add_entries(key);
        if (stores_[node].entries.empty())
            add_entries("");
    }
}

void SessionState::UpdateValues()
{
    for (const node_id node : run_.stage.Nodes())
        values_[node] = FormatValues(run_.stage.ValuesOf(node));
}

void SessionState::Decode()
{
    const std::vector<std::string> keys = run_.interpreter.Keys();

    if (!CanInspectReplicas(run_.stage))
        return ListRawEntries();
    owners_ = json::object();
    for (const std::string &key : keys)
        owners_[DisplayedKey(key)] = OwnersOf(run_.stage, key);
    if (previewed_key_)
        owners_[DisplayedKey(*previewed_key_)] =
            OwnersOf(run_.stage, *previewed_key_);
    for (const node_id node : run_.stage.Nodes()) {
        DecodedStore store{run_.stage.Stored(node)};

        if (keys.empty() || store.stored == stores_[node].stored ||
            steps_.IsByzantine(node))
            continue;
        const std::vector<KeyCopy> copies = ReplicasAt(run_.stage, node, keys);
        for (size_t i = 0; i < keys.size(); i++)
            if (!copies[i].values.empty())
                store.entries.push_back(
                    {{"key", DisplayedKey(keys[i])}, {"text", copies[i].text}});
        for (const StoredHint &hint : HintsAt(run_.stage, node))
            store.entries.push_back({{"key", DisplayedKey(hint.key)},
                                     {"text", hint.replica.text},
                                     {"hint_for", hint.owner}});
        stores_[node] = std::move(store);
    }
}

json SessionState::DescribeNode(node_id node)
{
    const bool is_up = run_.stage.IsUp(node) || steps_.IsByzantine(node);
    json described = {{"id", node},
                      {"state", is_up ? "up" : "down"},
                      {"messages", json::array()},
                      {"timer", nullptr},
                      {"values", values_[node]},
                      {"store", stores_[node].entries}};

    if (run_.stage.IsPaused(node))
        described["state"] = "paused";
    if (const auto timer = steps_.NextTimer(node))
        described["timer"] = {{"timer", timer->id},
                              {"kind", timer->kind},
                              {"in_us", timer->due_us - run_.stage.NowUs()}};
    return described;
}

void SessionState::AddNodes(json *reply, bool decode)
{
    json nodes = json::array();

    if (decode)
        Decode();
    for (const node_id node : run_.stage.Nodes())
        nodes.push_back(DescribeNode(node));
    for (const WaitingMessage &message : steps_.Messages())
        nodes[message.to - 1]["messages"].push_back(
            {{"m", message.number},
             {"from", message.from},
             {"kind", message.kind},
             {"select", message.description},
             {"droppable", message.from != message.to}});
    (*reply)["nodes"] = std::move(nodes);
    (*reply)["owners"] = owners_;
}

} // namespace judge
