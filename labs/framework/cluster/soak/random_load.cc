#include "cluster/soak/random_load.h"

#include "cluster/await.h"
#include "judge/api/graded_test.h"
#include "judge/support/violation.h"

#include <algorithm>

namespace judge
{

RandomLoad::RandomLoad(RealCluster *cluster, const LoadSetup &setup)
    : cluster_(cluster), setup_(setup), random_(setup.seed),
      connections_(cluster), clients_(static_cast<size_t>(setup.clients))
{
}

uint64_t RandomLoad::Random(uint64_t bound)
{
    return random_() % bound;
}

void RandomLoad::Keys(std::vector<std::string> keys)
{
    setup_.keys = std::move(keys);
}

size_t RandomLoad::Answered() const
{
    return static_cast<size_t>(std::ranges::count_if(Operations(), Succeeded));
}

void RandomLoad::Begin(size_t number)
{
    Client &client = clients_[number];
    Operation operation;

    operation.client = static_cast<int>(number);
    operation.node = cluster_->Nodes()[Random(cluster_->Nodes().size())];
    operation.is_put = Random(100) < setup_.puts_percent;
    operation.key = setup_.keys[Random(setup_.keys.size())];
    if (!cluster_->IsUp(operation.node))
        return;
    if (operation.is_put)
        operation.value = Format("v{}", Operations().size());
    if (operation.is_put && client.last_get.contains(operation.key))
        operation.context_of = client.last_get[operation.key];
    client.operation = connections_.Invoke(operation);
    client.start_time = TimeoutClock::now();
}

bool RandomLoad::Finish(Client *client)
{
    if (client->operation < 0)
        return false;
    if (TimeoutClock::now() - client->start_time > setup_.timeout)
        connections_.Abandon(client->operation);
    if (connections_.IsPending(client->operation))
        return false;
    const Operation &operation = Operations()[size_t(client->operation)];

    if (const auto error = connections_.Rejection(operation.id))
        throw Violation{ViolationKind::Expectation, "",
                        "a node rejected a get or put with the error: " +
                            *error};
    if (setup_.contexts && !operation.is_put && Succeeded(operation))
        client->last_get[operation.key] = operation.id;
    client->operation = -1;
    return true;
}

void RandomLoad::Run(size_t operations, std::chrono::milliseconds time_limit)
{
    const auto deadline = TimeoutClock::now() + time_limit;
    size_t finished = 0;

    while (finished < operations && TimeoutClock::now() < deadline) {
        for (size_t i = 0; i < clients_.size(); i++)
            if (clients_[i].operation < 0)
                Begin(i);
        cluster_->ExpectAlive();
        connections_.Poll(2);
        for (Client &client : clients_)
            finished += Finish(&client) ? 1 : 0;
    }
}

void RandomLoad::Drain()
{
    Await(
        "all operations finish",
        [this] {
            bool idle = true;

            cluster_->ExpectAlive();
            connections_.Poll(0);
            for (Client &client : clients_) {
                Finish(&client);
                idle = idle && client.operation < 0;
            }
            return idle;
        },
        setup_.timeout + kDefaultTimeout);
}

// Reads a key through a node. Retries after DYN_EUNAVAILABLE, because requests
// can time out on a slow machine.
void RandomLoad::Read(node_id node, const std::string &key)
{
    const std::string get = Format("a get of {} through node {}", key, node);
    Operation request;

    request.client = -1;
    request.node = node;
    request.key = key;
    Await(get + " succeeds", [&] {
        const int op = connections_.Invoke(request);

        Await(get + " receives a reply", [&] {
            connections_.Poll(20);
            cluster_->ExpectAlive();
            return !connections_.IsPending(op);
        });
        const Operation &result = Operations().back();
        if (result.returned == kNever ||
            (result.code != DYN_OK && result.code != DYN_EUNAVAILABLE)) {
            Violation violation{
                ViolationKind::Expectation,
                get + " to succeed after all faults were healed",
                result.returned == kNever ? "the node closed the connection"
                                          : CodeName(result.code)};

            if (result.code == DYN_ETODO)
                violation.unimplemented.emplace();
            throw violation;
        }
        return result.code == DYN_OK;
    });
}

void RandomLoad::ReadAll()
{
    for (const node_id node : cluster_->Nodes())
        for (const std::string &key : setup_.keys)
            Read(node, key);
}

} // namespace judge
