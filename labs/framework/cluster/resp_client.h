// resp_client.h: a Redis protocol (RESP) client built on hiredis. Only Wait and
// Ask block.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <poll.h>
#include <string>
#include <vector>

struct redisContext;

namespace judge
{

struct RespReply {
    enum class Kind { Status, Error, Bulk, Nil, Number, Array };
    Kind kind = Kind::Nil;
    std::string text; // for Status, Error and Bulk replies
    long long number = 0;
    std::vector<RespReply> elements;

    bool operator==(const RespReply &) const = default;
    std::string Show() const; // formats the reply like redis-cli
};

class RespClient
{
  public:
    // Starts connecting to `port` on 127.0.0.1, without waiting for the
    // connection.
    explicit RespClient(uint16_t port);
    ~RespClient();
    RespClient(const RespClient &) = delete;
    RespClient &operator=(const RespClient &) = delete;

    // Queues a command, and sends as much of it as possible without blocking.
    void Send(const std::vector<std::string> &words);

    // Returns the next reply if one has arrived.
    std::optional<RespReply> Poll();
    // Waits for the next reply. Returns nullopt if the connection is closed
    // first.
    std::optional<RespReply> Wait();
    // Sends a command and waits for the reply. Throws an InfraError if the
    // connection is closed first.
    RespReply Ask(const std::vector<std::string> &words);

    // Returns whether the connection has failed or the server has closed it.
    bool Ended() const;
    // Returns the socket and the events to wait for before calling Poll.
    pollfd PollFd() const;
    uint16_t LocalPort() const;

  private:
    void Write();
    redisContext *redis_;
    bool ended_ = false, unsent_ = false;
};

} // namespace judge
