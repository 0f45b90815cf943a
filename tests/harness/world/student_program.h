// student_program.h: a node in the host that functions are called in, where a chosen
// allocation fails. Its peers are played: each answers at once that it holds nothing, or
// has stored what it was told.
#pragma once

#include "harness/api/graded_test.h"
#include "harness/world/owned_message.h"
#include "harness/world/scenes.h"

#include <functional>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace judge
{

class StudentProgram
{
  public:
    StudentProgram(Trial &t, const NodeSetup &setup);

    int Open(); // what the program's open returns; it finds what it has stored
    void Close();

    // A client's put, or get if there is no value, and all that comes of it while no
    // time passes.
    struct Served {
        std::optional<int> replied; // the first answer to the client
        bool waits = false;         // a timer was set
    };
    Served Serve(const std::string &key,
                 const std::optional<std::string> &value);

    // Begins so many gets of one key, which no peer answers. Returns the nodes that it asks,
    // with the numbers of the operations.
    using Questions = std::set<std::pair<node_id, uint64_t>>;
    Questions BeginGets(const std::string &key, int count);
    // Tells the node a message. Returns what it then answers a client.
    std::optional<int> Tell(node_id from, const OwnedMessage &message);

  private:
    struct Sent {
        node_id to;
        std::string message;
    };
    void Take(const std::vector<uint8_t> &effects, Served *served,
              std::vector<Sent> *sent);
    void Handle(const std::string &text, const std::string &function,
                const nlohmann::json &arguments, Served *served,
                std::vector<Sent> *sent);

    Trial &t_;
    NodeSetup setup_;
    uint64_t requests_ = 0;
    Entries stored_;
};

// Lets each allocation fail in turn: of open, of a put, of a get, and of the node's reaction
// to each of the messages, whose operations get new numbers. Afterwards the node must work.
// `codes`: what clients may be answered besides DYN_OK and DYN_ENOMEM. `next_key` gives a key
// for each put.
void ExpectBearsNoMemory(Trial &t, const NodeSetup &setup,
                         const std::function<std::string()> &next_key,
                         std::vector<OwnedMessage> messages = {},
                         const std::set<int> &codes = {});

} // namespace judge
