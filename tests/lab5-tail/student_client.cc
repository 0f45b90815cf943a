#include "lab5-tail/student_client.h"

#include "judge/api/common_checks.h"
#include "judge/calls/host_reply.h"

#include <nlohmann/json.hpp>

namespace judge
{

using nlohmann::json;

std::string ShowNodes(const std::vector<uint32_t> &nodes)
{
    std::string text = nodes.size() == 1 ? "node " : "nodes ";

    if (nodes.empty())
        return "no nodes";
    if (nodes.size() > 8)
        return Format("{} nodes from {} to {}", nodes.size(), nodes.front(),
                      nodes.back());
    for (size_t i = 0; i < nodes.size(); i++) {
        if (i > 0)
            text += i + 1 == nodes.size() ? " and " : ", ";
        text += std::to_string(nodes[i]);
    }
    return text;
}

namespace
{

std::string ShowView(const StoreView &view)
{
    std::string text =
        Format("stamp {}, {}, {} partitions with {} replicas each", view.stamp,
               ShowNodes(view.nodes), view.partitions, view.n);

    if (view.partitions > 4 || view.n > 4 ||
        view.replicas.size() != size_t{view.partitions} * view.n)
        return text;
    for (uint32_t p = 0; p < view.partitions; p++) {
        text += p == 0 ? ": " : "; ";
        for (uint32_t i = 0; i < view.n; i++)
            text += (i == 0 ? "" : " ") +
                    std::to_string(view.replicas[p * view.n + i]);
    }
    return text;
}

} // namespace

int StudentClient::OpenWith(const ClientConfig &config)
{
    return Make("client_open({}, seeds: {}, R={}, poll interval {} us, poll "
                "timeout {} us)",
                {*this,
                 kNotNull,
                 {ShowNodes(config.seeds), config.seeds},
                 config.r,
                 config.poll_us,
                 config.wait_us});
}

StudentClient::StudentClient(Trial &t, const ClientConfig &config)
    : StudentClient(t, Unopened{})
{
    t.ExpectCode(DYN_OK, OpenWith(config), "client_open");
}

int StudentClient::Open(Trial &t, const ClientConfig &config,
                        std::optional<StudentClient> *client)
{
    StudentClient proxy(t, Unopened{});
    const int code = proxy.OpenWith(config);

    if (code == DYN_OK && client != nullptr)
        client->emplace(proxy);
    return code;
}

std::optional<uint32_t> StudentClient::Ask(uint64_t now_us, uint64_t random)
{
    const json &answer = Call("client_ask({}, at {} us, random {})",
                              {*this, now_us, random, kNotNull});

    return OneNumberIfAny(*t_, answer, "client_ask", {"node ", ""});
}

uint64_t StudentClient::Next() const
{
    const json &answer = Call("client_next({})", {*this, kNotNull});
    uint64_t at_us;

    t_->ExpectCode(DYN_OK,
                   OneNumber(*t_, answer, "client_next", &at_us, {"", " us"}),
                   "client_next");
    return at_us;
}

int StudentClient::Learn(const StoreView &view)
{
    return Code(Format("client_learn({}, {})", Name(), ShowView(view)),
                "client_learn",
                json::array({handle_, 0, view.stamp, view.nodes,
                             view.partitions, view.n, view.replicas}));
}

int StudentClient::Missing(uint32_t node)
{
    return Code("client_missing({}, node {})", {*this, node});
}

int StudentClient::Get(uint32_t partition, StartedGet *begun)
{
    const json &answer = Call("client_get({}, partition {})",
                              {*this, partition, kNotNull, kNotNull, kNotNull});
    const int code = AnswerCode(answer, 0);
    const StartedGet seen = {AnswerUint(answer, 1), AnswerNodes(answer, 2)};
    const uint64_t untouched = AnswerUint(answer, 3);

    t_->Host().Answered(code == DYN_OK ? Format("get {}, query {}", seen.get,
                                                ShowNodes(seen.nodes))
                                       : CodeText(code));
    ExpectBothUntouched(*t_, code, untouched, "client_get");
    if (code == DYN_OK)
        *begun = seen;
    return code;
}

int StudentClient::Answered(uint64_t get, uint32_t node, bool *over)
{
    const json &answer = Call("client_answered({}, get {}, from node {})",
                              {*this, get, node, kNotNull});
    const int code = AnswerCode(answer, 0);
    const bool seen = AnswerBool(answer, 1);

    t_->Host().Answered(code != DYN_OK ? CodeText(code)
                        : seen         ? "the get is complete"
                                       : "the get is still in progress");
    ExpectUntouched(*t_, code, AnswerBool(answer, 2), "client_answered");
    if (code == DYN_OK)
        *over = seen;
    return code;
}

int StudentClient::GiveUp(uint64_t get)
{
    return Code("client_give_up({}, get {})", {*this, get});
}

int StudentClient::Coordinator(uint32_t partition, uint32_t *node) const
{
    const json &answer = Call("client_coordinator({}, partition {})",
                              {*this, partition, kNotNull});
    uint64_t seen;
    const int code =
        OneNumber(*t_, answer, "client_coordinator", &seen, {"node ", ""});

    *node = static_cast<uint32_t>(seen);
    return code;
}

void ExpectClientNullsRefused(Trial &t)
{
    StudentClient client(t, {{1}, 1, 1000, 100});
    const int c = client.Handle();
    const json one = json::array({1});

    t.ExpectCode(DYN_OK, client.Learn({1, {1}, 1, 1, {1}}), "client_learn");
    CloseNull(t, "client");
    ExpectNullsRefused(
        t,
        {{"client_open(NULL, &config)", {nullptr, 0, one, 1, 1000, 100}},
         {"client_open(&client, NULL)",
          {t.NextHandle(), nullptr, one, 1, 1000, 100}},
         {"client_open with config->seeds = NULL",
          {t.NextHandle(), 0, nullptr, 1, 1000, 100}},
         {"client_ask(NULL, 0, 0, &node)", {nullptr, 0, 0, 0}},
         {"client_ask(client, 0, 0, NULL)", {c, 0, 0, nullptr}},
         {"client_next(NULL, &at_us)", {nullptr, 0}},
         {"client_next(client, NULL)", {c, nullptr}},
         {"client_learn(NULL, &view)", {nullptr, 0, 2, one, 1, 1, one}},
         {"client_learn(client, NULL)", {c, nullptr, 2, one, 1, 1, one}},
         {"client_learn with view->nodes = NULL",
          {c, 0, 2, nullptr, 1, 1, one}},
         {"client_learn with view->replicas = NULL",
          {c, 0, 2, one, 1, 1, nullptr}},
         {"client_missing(NULL, 1)", {nullptr, 1}},
         {"client_get(NULL, ...)", {nullptr, 0, 0, 0, 0}},
         {"client_get(client, 0, NULL, nodes, &count)", {c, 0, nullptr, 0, 0}},
         {"client_get(client, 0, &get, NULL, &count)", {c, 0, 0, nullptr, 0}},
         {"client_get(client, 0, &get, nodes, NULL)", {c, 0, 0, 0, nullptr}},
         {"client_answered(NULL, 0, 1, &over)", {nullptr, 0, 1, 0}},
         {"client_answered(client, 0, 1, NULL)", {c, 0, 1, nullptr}},
         {"client_give_up(NULL, 0)", {nullptr, 0}},
         {"client_coordinator(NULL, 0, &node)", {nullptr, 0, 0}},
         {"client_coordinator(client, 0, NULL)", {c, 0, nullptr}}});
}

} // namespace judge
