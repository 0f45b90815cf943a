// student_client.h: client.h as a test sees it, with the student's code far away.
#pragma once

#include "harness/api/student_object.h"

extern "C" {
#include "dynamo/client.h"
}

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace judge
{

struct ClientConfig {
    std::vector<uint32_t> seeds;
    uint32_t r;
    uint64_t poll_us, wait_us;
};

struct StoreView {
    uint64_t stamp;
    std::vector<uint32_t> nodes;
    uint32_t partitions, n;
    std::vector<uint32_t> replicas; // partitions * n
};

// What client_get gave.
struct BegunGet {
    uint64_t get;
    std::vector<uint32_t> nodes;
};

// "nodes 1, 2 and 3", or how many if they are many.
std::string ShowNodes(const std::vector<uint32_t> &nodes);

class StudentClient : public StudentThing
{
  public:
    // client_open, which must succeed.
    StudentClient(Trial &t, const ClientConfig &config);
    // The code of client_open, which need not.
    static int Open(Trial &t, const ClientConfig &config,
                    std::optional<StudentClient> *client = nullptr);

    // nullopt: DYN_ENOENT. Anything else it must not return.
    std::optional<uint32_t> Ask(uint64_t now_us, uint64_t random);
    uint64_t Next() const;
    int Learn(const StoreView &view);
    int Missing(uint32_t node);
    int Get(uint32_t partition, BegunGet *begun);
    int Answered(uint64_t get, uint32_t node, bool *over);
    int GiveUp(uint64_t get);
    int Coordinator(uint32_t partition, uint32_t *node) const;

  private:
    struct Unmade {
    };
    StudentClient(Trial &t, Unmade) : StudentThing(t, "client", "client")
    {
    }
    int OpenWith(const ClientConfig &config);
};

void ExpectClientNullsRefused(Trial &t);

} // namespace judge
