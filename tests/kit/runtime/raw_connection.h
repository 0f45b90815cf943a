// raw_connection.h: raw TCP connections and listeners, for tests that send
// malformed input.
#pragma once

#include "judge/support/contract.h"

#include <cstdint>
#include <random>
#include <string>

namespace judge
{

class RawConnection
{
  public:
    explicit RawConnection(uint16_t port); // connects to 127.0.0.1
    RawConnection(RawConnection &&other);
    ~RawConnection();

    // Sends all of `bytes`, unless the other side closes the connection.
    void Send(const std::string &bytes);
    // Sends `bytes` and the end of the input, and waits until the other side
    // closes the connection.
    void SendLast(const std::string &bytes);
    // Like Send, but returns false if the send fails or makes no progress for
    // one second.
    bool TrySend(const std::string &bytes);
    // Receives `size` bytes, or fewer if the connection is closed first.
    std::string Receive(size_t size);
    // Receives until the other side closes the connection.
    std::string ReceiveAll();
    // Returns true if a read would not block.
    bool HasMore();

  private:
    friend class RawListener;
    RawConnection() = default;
    int fd_ = -1;
};

class RawListener
{
  public:
    RawListener(); // listens on a free port of 127.0.0.1
    ~RawListener();
    uint16_t Port() const
    {
        return port_;
    }
    RawConnection Accept(); // blocks until a client connects

  private:
    int fd_ = -1;
    uint16_t port_ = 0;
};

// Returns true if a process is listening on `port`.
bool PortIsOpen(uint16_t port);

// Encode a greeting and a frame as specified in labs/framework/runtime/frame.h.
std::string GreetingBytes(node_id sender);
std::string FrameBytes(uint64_t number, const std::string &message);

// Returns `bytes` with three random mutations applied.
std::string Mangled(std::mt19937_64 *random, std::string bytes);

} // namespace judge
