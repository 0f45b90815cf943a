#include "cluster/resp_client.h"

#include "cluster/await.h"
#include "judge/support/violation.h"

#include <csignal>
#include <hiredis/hiredis.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

namespace judge
{
namespace
{

RespReply ConvertReply(const redisReply &reply)
{
    RespReply answer;

    switch (reply.type) {
    case REDIS_REPLY_STATUS:
        answer.kind = RespReply::Kind::Status;
        break;
    case REDIS_REPLY_ERROR:
        answer.kind = RespReply::Kind::Error;
        break;
    case REDIS_REPLY_STRING:
        answer.kind = RespReply::Kind::Bulk;
        break;
    case REDIS_REPLY_INTEGER:
        answer.kind = RespReply::Kind::Number;
        answer.number = reply.integer;
        return answer;
    case REDIS_REPLY_ARRAY:
        answer.kind = RespReply::Kind::Array;
        for (size_t i = 0; i < reply.elements; i++)
            answer.elements.push_back(ConvertReply(*reply.element[i]));
        return answer;
    default:
        return answer;
    }
    answer.text.assign(reply.str, reply.len);
    return answer;
}

} // namespace

std::string RespReply::Show() const
{
    std::string all;

    switch (kind) {
    case Kind::Status:
        return text;
    case Kind::Error:
        return "(error) " + text;
    case Kind::Bulk:
        return "\"" + text + "\"";
    case Kind::Nil:
        return "(nil)";
    case Kind::Number:
        return Format("(integer) {}", number);
    case Kind::Array:
        for (const RespReply &element : elements)
            all += (all.empty() ? "" : ", ") + element.Show();
        return "[" + all + "]";
    }
    return all;
}

RespClient::RespClient(uint16_t port)
{
    // Ignore SIGPIPE, because hiredis writes without MSG_NOSIGNAL.
    std::signal(SIGPIPE, SIG_IGN);
    // Connect the socket here, because hiredis would call getaddrinfo, which is
    // not available in a statically linked judge.
    const int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC,
                          0),
              on = 1;
    sockaddr_in address = {};

    if (fd < 0)
        Infra("cannot create a socket for a client");
    address.sin_family = AF_INET;
    address.sin_port = htons(port);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    ended_ = connect(fd, reinterpret_cast<sockaddr *>(&address),
                     sizeof address) != 0 &&
             errno != EINPROGRESS;
    if (ended_ && errno != ECONNREFUSED) {
        const std::string reason = std::strerror(errno);

        close(fd);
        throw InfraError("cannot connect to 127.0.0.1: " + reason);
    }
    redis_ = redisConnectFd(fd);
    if (redis_ == nullptr)
        throw InfraError("out of memory while creating a Redis client");
    redis_->flags &= ~REDIS_BLOCK;
}

RespClient::~RespClient()
{
    redisFree(redis_);
}

void RespClient::Write()
{
    int done = 0;

    if (ended_ || !unsent_)
        return;
    // A write would fail while the connection is still being established.
    pollfd descriptor = {redis_->fd, POLLOUT, 0};
    if (poll(&descriptor, 1, 0) == 0)
        return;
    if (redisBufferWrite(redis_, &done) != REDIS_OK)
        ended_ = true;
    unsent_ = done == 0;
}

void RespClient::Send(const std::vector<std::string> &words)
{
    std::vector<const char *> starts;
    std::vector<size_t> sizes;

    for (const std::string &word : words) {
        starts.push_back(word.data());
        sizes.push_back(word.size());
    }
    if (redisAppendCommandArgv(redis_, static_cast<int>(words.size()),
                               starts.data(), sizes.data()) != REDIS_OK)
        throw InfraError("out of memory while queuing a Redis command");
    unsent_ = true;
    Write();
}

std::optional<RespReply> RespClient::Poll()
{
    void *reply = nullptr;

    Write();
    if (redisGetReplyFromReader(redis_, &reply) != REDIS_OK)
        ended_ = true;
    pollfd descriptor = {redis_->fd, POLLIN, 0};
    while (reply == nullptr && !ended_ && poll(&descriptor, 1, 0) > 0)
        if (redisBufferRead(redis_) != REDIS_OK ||
            redisGetReplyFromReader(redis_, &reply) != REDIS_OK)
            ended_ = true;
    if (reply == nullptr)
        return std::nullopt;
    const RespReply answer = ConvertReply(*static_cast<redisReply *>(reply));
    freeReplyObject(reply);
    return answer;
}

std::optional<RespReply> RespClient::Wait()
{
    std::optional<RespReply> answer;

    Await("a node replies to a client", [&] {
        answer = Poll();
        if (!answer && !ended_) {
            pollfd descriptor = PollFd();

            poll(&descriptor, 1, 100);
            answer = Poll();
        }
        return answer || ended_;
    });
    return answer;
}

RespReply RespClient::Ask(const std::vector<std::string> &words)
{
    Send(words);
    const auto answer = Wait();

    if (!answer)
        throw InfraError(
            "a node closed the connection instead of replying to " +
            words.at(0));
    return *answer;
}

bool RespClient::Ended() const
{
    return ended_;
}

pollfd RespClient::PollFd() const
{
    return {redis_->fd, static_cast<short>(unsent_ ? POLLIN | POLLOUT : POLLIN),
            0};
}

uint16_t RespClient::LocalPort() const
{
    sockaddr_in address = {};
    socklen_t size = sizeof address;

    getsockname(redis_->fd, reinterpret_cast<sockaddr *>(&address), &size);
    return ntohs(address.sin_port);
}

} // namespace judge
