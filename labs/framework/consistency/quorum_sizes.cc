#include "consistency/quorum_sizes.h"

#include "consistency/node_record.h"
#include "judge/support/format.h"

#include <algorithm>
#include <tuple>

namespace judge
{
namespace
{

const char kQuorumSizes[] = "a put completes only after W replicas have stored "
                            "it, and a get only after R replicas have replied";

struct ClientRequest { // the events that start a client operation
    const TraceEvent *invoke = nullptr, *request = nullptr;
};

class QuorumChecker
{
  public:
    QuorumChecker(const Trace &trace, const QuorumSetting &setting)
        : trace_(trace), setting_(setting)
    {
        if (setting_.r == 0)
            setting_.r = trace.run.r;
        if (setting_.w == 0)
            setting_.w = trace.run.w;
    }

    Finding Run()
    {
        if (setting_.r == 0 || setting_.w == 0)
            return {Finding::Verdict::Undecided,
                    kQuorumSizes,
                    "R and W are unknown; specify them in the first line of "
                    "the trace",
                    {},
                    {},
                    ""};
        for (const TraceEvent &event : trace_.events) {
            Process(event);
            if (broken_)
                return *broken_;
        }
        return {Finding::Verdict::Holds, kQuorumSizes, "", {}, {}, ""};
    }

  private:
    using NodeKey = std::pair<uint64_t, std::string>;

    void Process(const TraceEvent &event)
    {
        const std::string &kind = event.kind;
        const uint64_t node = event.n.value_or(0);

        if (kind == "send") {
            OnSend(event, node);
        } else if (kind == "copy") {
            messages_[event.m.value_or(0)] = messages_[event.of.value_or(0)];
        } else if (kind == "recv") {
            OnReceive(event, node);
        } else if (kind == "put" || kind == "delete") {
            disks_[node].Change(event.number);
        } else if (kind == "sync") {
            disks_[node].Sync(event.number);
        } else if (kind == "crash") {
            disks_[node].Crash(event.number, event.lost.value_or(0));
            RecordUnsentVersions(node, event.number);
        } else if (kind == "invoke") {
            client_requests_[event.op.value_or(0)].invoke = &event;
        } else if (kind == "request") {
            OnRequest(event, node);
        } else if (kind == "reply" && event.code.value_or(-1) == 0) {
            OnReply(event);
        }
    }

    // Handles a node that stored its own copy of a put and crashed before it
    // sent any "store" message. The node then holds a version that appears in
    // no message.
    void RecordUnsentVersions(uint64_t node, uint64_t crash)
    {
        for (const auto &[put, since] : requested_) {
            const auto &[at, key, value] = put;
            bool accounted_for =
                at != node || !disks_[node].Durable(since, crash + 1);

            for (const TraceEvent *store : stores_[{at, key}])
                accounted_for =
                    accounted_for || store->value.value_or("") == value;
            if (!accounted_for)
                known_versions_[{node, key}].Learn({UINT64_MAX, UINT64_MAX},
                                                   since);
        }
    }

    void OnSend(const TraceEvent &event, uint64_t node)
    {
        messages_[event.m.value_or(0)] = &event;
        if (!event.key)
            return;
        uint64_t since = event.number;
        if (event.label == "store") {
            stores_[{node, *event.key}].push_back(&event);
            // A coordinator creates the version for its own put, and may have
            // stored that version at any time since the request arrived.
            const auto found =
                requested_.find({node, *event.key, event.value.value_or("")});
            if (found != requested_.end())
                since = found->second;
        }
        known_versions_[{node, *event.key}].Learn(VersionOf(event), since);
    }

    void OnRequest(const TraceEvent &event, uint64_t node)
    {
        ClientRequest &client_request = client_requests_[event.op.value_or(0)];

        client_request.request = &event;
        if (client_request.invoke != nullptr &&
            client_request.invoke->action == "put")
            requested_.emplace(
                std::tuple(node, client_request.invoke->key.value_or(""),
                           client_request.invoke->value.value_or("")),
                event.number);
    }

    void OnReceive(const TraceEvent &event, uint64_t node)
    {
        const TraceEvent *send = messages_[event.m.value_or(0)];

        if (send == nullptr || !send->key)
            return;
        known_versions_[{node, *send->key}].Learn(VersionOf(*send),
                                                  event.number);
        if (send->label == "stored" || send->label == "version" ||
            send->label == "value")
            responses_[{node, *send->key}].push_back({send, event.number});
    }

    void OnReply(const TraceEvent &reply)
    {
        const auto client_request = client_requests_.find(reply.op.value_or(0));

        // Replies to unknown requests are detected by the runtime.
        if (client_request == client_requests_.end() ||
            client_request->second.invoke == nullptr ||
            client_request->second.request == nullptr)
            return;
        if (client_request->second.invoke->action == "put")
            CheckPut(client_request->second, reply);
        else
            CheckGet(client_request->second, reply);
    }

    bool IsReplica(const std::string &key, uint64_t node) const
    {
        const auto found = setting_.replicas.find(key);

        return found == setting_.replicas.end() || found->second.contains(node);
    }

    // Returns the nodes that, as far as the coordinator `self` knows, hold
    // `version` or a higher one. If a node claims such a version without having
    // stored it, its reply is appended to *false_claims.
    std::set<uint64_t> Holders(uint64_t self, const std::string &key,
                               const TraceVersion &version, uint64_t until,
                               std::vector<const TraceEvent *> *false_claims)
    {
        std::set<uint64_t> holders;

        for (const auto &[response, arrived] : responses_[{self, key}]) {
            const uint64_t node = response->n.value_or(0);

            if (VersionOf(*response) < version || !IsReplica(key, node))
                continue;
            if (setting_.liars.contains(node) ||
                Holds(node, key, version, response->number))
                holders.insert(node);
            else
                false_claims->push_back(response);
        }
        if (IsReplica(key, self) && Holds(self, key, version, until))
            holders.insert(self);
        return holders;
    }

    bool Holds(uint64_t node, const std::string &key,
               const TraceVersion &version, uint64_t until)
    {
        return disks_[node].Durable(known_versions_[{node, key}].Since(version),
                                    until);
    }

    void CheckPut(const ClientRequest &client_request, const TraceEvent &reply)
    {
        const std::string key = client_request.invoke->key.value_or("");
        const uint64_t self = client_request.request->n.value_or(0);
        std::set<uint64_t> holders;
        std::vector<const TraceEvent *> false_claims;
        std::optional<TraceVersion> version;

        // If the put was sent under several versions, use the lowest. A replica
        // that holds any higher version also counts.
        for (const TraceEvent *store : stores_[{self, key}])
            if (store->number > client_request.request->number &&
                store->value.value_or("") ==
                    client_request.invoke->value.value_or(""))
                version = std::min(version.value_or(VersionOf(*store)),
                                   VersionOf(*store));
        if (version)
            holders = Holders(self, key, *version, reply.number, &false_claims);
        if (!version && IsReplica(key, self) &&
            disks_[self].Durable(client_request.request->number,
                                 reply.number)) {
            holders.insert(self);
            // The coordinator holds the value, and may replicate it later.
            known_versions_[{self, key}].Learn({UINT64_MAX, UINT64_MAX},
                                               client_request.request->number);
        }
        // The put may have been combined with another put that overwrites it.
        for (const TraceEvent *store : stores_[{self, key}])
            if (!version && store->number > client_request.request->number &&
                Holders(self, key, VersionOf(*store), reply.number,
                        &false_claims)
                        .size() >= setting_.w)
                return;
        if (holders.size() < setting_.w)
            Break(client_request, reply,
                  PutText(holders, version, false_claims));
    }

    std::string
    PutText(const std::set<uint64_t> &holders,
            const std::optional<TraceVersion> &version,
            const std::vector<const TraceEvent *> &false_claims) const
    {
        std::string text = Format("but W is {}", setting_.w);

        if (!version)
            return text +
                   " and it had not sent a \"store\" message with that value" +
                   (holders.empty() ? " or written to its own store" : "");
        text += " and it had confirmation from only " +
                Count(holders.size(), "replica") + Nodes(holders) +
                " that version " + Shown(*version) + " or higher was durable";
        std::set<uint64_t> named;
        for (const TraceEvent *response : false_claims)
            if (!holders.contains(*response->n) &&
                named.insert(*response->n).second)
                text +=
                    Format("; {} sent \"{}\" at #{} without having stored "
                           "anything durably since it learned of that version",
                           NodeName(*response->n), response->label.value_or(""),
                           response->number);
        return text;
    }

    void CheckGet(const ClientRequest &client_request, const TraceEvent &reply)
    {
        const std::string key = client_request.invoke->key.value_or("");
        const uint64_t self = client_request.request->n.value_or(0);
        const uint64_t since = client_request.request->number;
        std::set<uint64_t> counted, old;
        std::string late; // describes replies to earlier requests

        for (const auto &[response, arrived] : responses_[{self, key}]) {
            if (response->label == "stored" ||
                !IsReplica(key, response->n.value_or(0)))
                continue;
            if (response->number > since)
                counted.insert(response->n.value_or(0));
            else if (arrived > since && old.insert(response->number).second)
                late += Format(
                    "; the \"{}\" reply from {} that arrived at #{} does not "
                    "count, because it was sent at #{}, before the get arrived",
                    response->label.value_or(""),
                    NodeName(response->n.value_or(0)), arrived,
                    response->number);
        }
        if (IsReplica(key, self))
            counted.insert(self);
        if (counted.size() < setting_.r)
            Break(client_request, reply,
                  Format("but R is {} and, since the get arrived, it had read "
                         "from at most {}{}{}{}",
                         setting_.r, Count(counted.size(), "replica"),
                         Nodes(counted),
                         counted.contains(self) ? ", including itself" : "",
                         late));
    }

    static std::string Nodes(const std::set<uint64_t> &nodes)
    {
        std::vector<std::string> words;

        for (const uint64_t node : nodes)
            words.push_back(NodeName(node));
        return nodes.empty() ? "" : " (" + Listed(words, 16) + ")";
    }

    void Break(const ClientRequest &client_request, const TraceEvent &reply,
               const std::string &why)
    {
        const bool put = client_request.invoke->action == "put";
        const uint64_t op = reply.op.value_or(0);
        const uint64_t node = client_request.request->n.value_or(0);
        // Strings from a trace are already escaped.
        std::string text = Format("{} replied to op {} ({}{}", NodeName(node),
                                  op, put ? "put " : "get ",
                                  client_request.invoke->key.value_or(""));

        if (put)
            text += " \"" + client_request.invoke->value.value_or("") + "\"";
        text += Format(") with DYN_OK at #{}, {}", reply.number, why);
        broken_ = Finding{Finding::Verdict::Broken,
                          kQuorumSizes,
                          text,
                          {static_cast<int>(op)},
                          reply.number,
                          put ? "too few writes" : "too few reads"};
    }

    const Trace &trace_;
    QuorumSetting setting_;
    std::map<uint64_t, DiskRecord> disks_;
    std::map<NodeKey, VersionRecord> known_versions_;
    // The "store" messages that each node has sent.
    std::map<NodeKey, std::vector<const TraceEvent *>> stores_;
    struct Response {
        const TraceEvent *send = nullptr;
        uint64_t arrived = 0;
    };
    // The replies that each node has received.
    std::map<NodeKey, std::vector<Response>> responses_;
    // Maps a message number to its send event. A duplicate maps to the send
    // event of the original.
    std::map<uint64_t, const TraceEvent *> messages_;
    // Maps (node, key, value) to the event number of the first request to put
    // that value.
    std::map<std::tuple<uint64_t, std::string, std::string>, uint64_t>
        requested_;
    std::map<uint64_t, ClientRequest> client_requests_;
    std::optional<Finding> broken_;
};

} // namespace

Finding QuorumSizes(const Trace &trace, const QuorumSetting &setting)
{
    return QuorumChecker(trace, setting).Run();
}

} // namespace judge
