// student_client.h: test-side proxy for client.h. The student's code runs in
// the host process.
#pragma once

#include "judge/api/student_object.h"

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
    std::vector<uint32_t> replicas; // partitions * n entries
};

// The results of client_get.
struct StartedGet {
    uint64_t get;
    std::vector<uint32_t> nodes;
};

// Formats a list of nodes, such as "nodes 1, 2 and 3". A long list is
// summarised.
std::string ShowNodes(const std::vector<uint32_t> &nodes);

class StudentClient : public StudentObject
{
  public:
    // Calls client_open and fails the test unless it succeeds.
    StudentClient(Trial &t, const ClientConfig &config);
    // Calls client_open and returns its result code.
    static int Open(Trial &t, const ClientConfig &config,
                    std::optional<StudentClient> *client = nullptr);

    // Returns nullopt for DYN_ENOENT. Any other error fails the test.
    std::optional<uint32_t> Ask(uint64_t now_us, uint64_t random);
    uint64_t Next() const;
    int Learn(const StoreView &view);
    int Missing(uint32_t node);
    int Get(uint32_t partition, StartedGet *begun);
    int Answered(uint64_t get, uint32_t node, bool *over);
    int GiveUp(uint64_t get);
    int Coordinator(uint32_t partition, uint32_t *node) const;

  private:
    StudentClient(Trial &t, Unopened) : StudentObject(t, "client", "client")
    {
    }
    int OpenWith(const ClientConfig &config);
};

void ExpectClientNullsRefused(Trial &t);

} // namespace judge
