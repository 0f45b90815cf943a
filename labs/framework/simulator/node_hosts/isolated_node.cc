// isolated_node.cc: a NodeHost that runs the node in its own host process.
#include "judge/api/graded_test.h"
#include "judge/calls/fill_pattern.h"
#include "judge/calls/host_pool.h"
#include "judge/calls/host_process.h"
#include "judge/support/lab_file.h"
#include "judge/support/options.h"
#include "judge/support/violation.h"
#include "simulator/node_host.h"
#include "simulator/node_hosts/call_recorder.h"

extern "C" {
#include "env/effects_codec.h"
#include "wire/cursor.h"
}

#include <cstring>
#include <deque>
#include <map>
#include <msgpuck.h>
#include <utility>

namespace judge
{
namespace
{

// The maximum number of fork servers. Each node is forked from a different
// server, which has its own sandbox, so that nodes cannot share any state. In
// larger clusters, some nodes share a fork server.
constexpr node_id kMaxForkServers = 16;

struct ForkServerId {
    bool is_peer = false; // true for --peers, false for --host
    uint32_t number = 0;

    auto operator<=>(const ForkServerId &) const = default;
};

// The idle hosts of each fork server. Starting a process takes longer than most
// runs, so hosts that shut down cleanly are reused. The most recently used host
// is taken first, because its memory is still in the CPU's caches.
using Hosts = std::deque<std::unique_ptr<HostProcess>>;
std::map<ForkServerId, Hosts> idle_hosts;
// The hosts whose nodes crashed during the current run. They are not reused
// before the next run, so a restarted node never sees its former memory.
std::map<ForkServerId, Hosts> crashed_hosts;
constexpr size_t kMaxIdle = 10, kMaxCrashed = 8; // per fork server

std::unique_ptr<HostProcess> StartHost(const ForkServerId &server)
{
    HostLimits limits = TheLab().limits;

    limits.place = server.number;
    if (server.is_peer)
        limits.program = TheOptions().peers;
    return std::make_unique<HostProcess>(limits);
}

std::unique_ptr<HostProcess> TakeHost(const ForkServerId &server)
{
    static const bool registered = (OnStopIdleHosts(EndNodes), true);
    Hosts &hosts = idle_hosts[server];
    std::unique_ptr<HostProcess> host;

    (void)registered;
    while (!hosts.empty() && !hosts.front()->Lives())
        hosts.pop_front();
    if (hosts.empty())
        hosts.push_back(StartHost(server));
    host = std::move(hosts.front());
    hosts.pop_front();
    return host;
}

// The determinism check repeats a run with another fill byte. Each node then
// moves to the next fork server, so that all of its addresses change too.
uint32_t ServerNumberOf(node_id node)
{
    const bool moved = NodeHostFill() != TheLab().limits.fill;

    return (node + moved) % kMaxForkServers;
}

// Encodes a batch of calls to a host.
class Frame
{
  public:
    explicit Frame(uint32_t calls) : calls_(calls)
    {
        Array(calls);
    }
    uint32_t Calls() const
    {
        return calls_;
    }
    void Array(uint32_t elements)
    {
        Advance(mp_encode_array(Reserve(8), elements));
    }
    void Uint(uint64_t value)
    {
        Advance(mp_encode_uint(Reserve(9), value));
    }
    void Int(int64_t value)
    {
        Advance(value < 0 ? mp_encode_int(Reserve(9), value)
                          : mp_encode_uint(Reserve(9), uint64_t(value)));
    }
    void String(std::string_view text)
    {
        Advance(mp_encode_str(Reserve(text.size() + 8), text.data(),
                              uint32_t(text.size())));
    }
    void Bytes(slice bytes)
    {
        Advance(mp_encode_bin(Reserve(bytes.size + 8),
                              reinterpret_cast<const char *>(bytes.data),
                              uint32_t(bytes.size)));
    }
    std::vector<uint8_t> Take()
    {
        bytes_.resize(size_t(at_));
        return std::move(bytes_);
    }

  private:
    char *Reserve(size_t size)
    {
        if (bytes_.size() < size_t(at_) + size)
            bytes_.resize(size_t(at_) + size);
        return Begin() + at_;
    }
    void Advance(const char *end)
    {
        at_ = end - Begin();
    }
    char *Begin()
    {
        return reinterpret_cast<char *>(bytes_.data());
    }
    std::vector<uint8_t> bytes_ = std::vector<uint8_t>(256);
    std::ptrdiff_t at_ = 0;
    const uint32_t calls_;
};

[[noreturn]] void ThrowMalformedReply()
{
    throw Violation{ViolationKind::Channel, "",
                    "the host's reply is malformed. Only the host may write "
                    "to file descriptor 4.\n"};
}

// Decodes a host's reply, which is untrusted.
class NodeReplyReader
{
  public:
    explicit NodeReplyReader(const std::vector<uint8_t> &bytes)
        : at_(cursor_begin({bytes.data(), bytes.size()}))
    {
    }
    uint32_t Array()
    {
        uint32_t elements = 0;

        Require(cursor_array(&at_, &elements));
        return elements;
    }
    void Array(uint32_t elements)
    {
        Require(Array() == elements);
    }
    int Code()
    {
        int64_t value = 0;

        Require(cursor_int(&at_, &value) && value >= INT32_MIN &&
                value <= INT32_MAX);
        return static_cast<int>(value);
    }
    uint64_t Uint()
    {
        uint64_t value = 0;

        Require(cursor_uint(&at_, &value));
        return value;
    }
    slice Bytes()
    {
        slice bytes = {nullptr, 0};

        Require(cursor_bytes(&at_, &bytes));
        return bytes;
    }
    void End()
    {
        Require(cursor_at_end(&at_));
    }

  private:
    static void Require(bool holds)
    {
        if (!holds)
            ThrowMalformedReply();
    }
    cursor at_;
};

// The number of elements in a "node_open" call, including the name
// (labs/framework/host/calls_node.c).
constexpr uint32_t kOpenElements = 13
#define CONFIG_VALUE(name, least, most, usual, text) +1
#include "dynamo/config.def"
    ;

// Writes the name of the call to `frame`, followed by the lab's message kinds
// if it declares any.
void BeginOpenCall(Frame *frame)
{
    const std::vector<LabMessage> &kinds = TheLab().messages;

    frame->Array(kOpenElements + !kinds.empty());
    frame->String(kinds.empty() ? "node_open" : "node_open_with_kinds");
    if (!kinds.empty())
        frame->Array(uint32_t(3 * kinds.size()));
    for (const LabMessage &kind : kinds)
        for (const uint64_t number :
             {uint64_t{kind.number}, kind.has, kind.may})
            frame->Uint(number);
}

class IsolatedNode : public NodeHost
{
  public:
    ~IsolatedNode() override
    {
        effect_list_free(&effects_);
        if (closed_ && idle_hosts[server_].size() < kMaxIdle) {
            host_->ForgetPrinted();
            idle_hosts[server_].push_front(std::move(host_));
        } else if (responsive_ && !closed_ && !server_.is_peer &&
                   crashed_hosts[server_].size() < kMaxCrashed) {
            crashed_hosts[server_].push_back(std::move(host_));
        }
    }

    std::string TakePrinted() override
    {
        const std::string printed = host_->Printed();

        host_->ForgetPrinted();
        return printed;
    }

    int Open(const NodeSetup &setup, uint64_t now_ms, uint64_t random_seed,
             const Entries &store, Effects *effects) override
    {
        Frame frame(1);

        server_ = {setup.is_peer && !TheOptions().peers.empty(),
                   ServerNumberOf(setup.self)};
        host_ = TakeHost(server_);
        host_->Configure(NodeHostFill());
        recording_ = CallRecorder::StartNode(
            setup.self,
            server_.is_peer ? TheOptions().peers : TheOptions().host,
            NodeHostFill());
        BeginOpenCall(&frame);
        frame.String(setup.program);
        frame.Uint(setup.self);
        frame.Array(uint32_t(setup.members.size()));
        for (const node_id member : setup.members)
            frame.Uint(member);
        frame.Array(uint32_t(setup.weights.size()));
        for (const uint32_t weight : setup.weights)
            frame.Uint(weight);
        frame.Uint(setup.ring.strategy);
        frame.Uint(setup.ring.tokens);
        frame.Uint(setup.ring.partitions);
        frame.Uint(setup.ring.seed);
#define CONFIG_VALUE(name, least, most, usual, text) frame.Uint(setup.name);
#include "dynamo/config.def"
        frame.Uint(setup.disk);
        frame.Uint(now_ms);
        frame.Uint(random_seed);
        frame.Array(uint32_t(store.size() * 2));
        for (const auto &[key, value] : store) {
            frame.Bytes(Slice(key));
            frame.Bytes(Slice(value));
        }
        Exchange(frame, "open");
        NodeReplyReader reader(reply_);
        reader.Array(1);
        reader.Array(4);
        const int code = reader.Code();
        const bool created = reader.Code() != 0;
        *effects = Decode(&reader);
        reader.End();
        if (code == DYN_OK && !created)
            throw Violation{ViolationKind::Expectation,
                            "open stores the new node in *node",
                            "open returned DYN_OK, but *node is still NULL"};
        return code;
    }

    Effects Request(uint64_t now_ms, uint64_t request, slice bytes) override
    {
        Frame frame(1);

        frame.Array(4);
        frame.String("node_request");
        frame.Uint(now_ms);
        frame.Uint(request);
        frame.Bytes(bytes);
        return Event(frame, "on_request", nullptr);
    }

    Effects Message(uint64_t now_ms, node_id from, slice message,
                    int *decoded) override
    {
        Frame frame(1);

        AddMessage(&frame, now_ms, from, message);
        return Event(frame, "on_message", decoded);
    }

    void Messages(uint64_t now_ms, node_id from,
                  const std::vector<std::string> &messages,
                  const std::function<void(const Effects &)> &then) override
    {
        // The notes of a whole batch must fit comfortably in one reply.
        constexpr size_t kBatchSize = 64;

        for (size_t first = 0; first < messages.size(); first += kBatchSize) {
            const size_t count = std::min(kBatchSize, messages.size() - first);
            Frame frame(static_cast<uint32_t>(count));

            for (size_t i = first; i < first + count; i++)
                AddMessage(&frame, now_ms, from, Slice(messages[i]));
            Exchange(frame, "on_message");
            NodeReplyReader reader(reply_);
            reader.Array(static_cast<uint32_t>(count));
            for (size_t i = 0; i < count; i++) {
                reader.Array(3);
                then(Decode(&reader));
                (void)reader.Code();
            }
            reader.End();
        }
    }

    Effects Timer(uint64_t now_ms, uint64_t timer, int kind,
                  uint64_t arg) override
    {
        Frame frame(1);

        frame.Array(5);
        frame.String("node_timer");
        frame.Uint(now_ms);
        frame.Uint(timer);
        frame.Int(kind);
        frame.Uint(arg);
        return Event(frame, "on_timer", nullptr);
    }

    void Close() override
    {
        Frame frame(3);

        frame.Array(1);
        frame.String("node_close");
        frame.Array(1);
        frame.String("heap_held");
        frame.Array(1);
        frame.String("heap_refused");
        Exchange(frame, "close");
        NodeReplyReader reader(reply_);
        reader.Array(3);
        reader.Array(0);
        std::vector<HeapBlock> blocks;
        reader.Array(2);
        const uint64_t held = reader.Uint();
        const uint32_t listed = reader.Array();
        for (uint32_t i = 0; i < listed; i++) {
            const uint32_t elements = reader.Array();
            if (elements < 2)
                ThrowMalformedReply();
            const uint64_t size = reader.Uint();
            blocks.push_back({size, reader.Uint()});
            for (uint32_t k = 2; k < elements; k++)
                blocks.back().stack.push_back(reader.Uint());
        }
        reader.Array(2);
        const uint64_t refused = reader.Uint();
        const uint64_t site = reader.Uint();
        reader.End();
        CheckHeap(held, blocks, {refused, site});
        if (held > 0) { // the leak was ignored
            Frame reset(1);

            reset.Array(1);
            reset.String("heap_reset");
            Exchange(reset, "close");
        }
        closed_ = true;
    }

  private:
    static void AddMessage(Frame *frame, uint64_t now_ms, node_id from,
                           slice message)
    {
        frame->Array(4);
        frame->String("node_message");
        frame->Uint(now_ms);
        frame->Uint(from);
        frame->Bytes(message);
    }

    // Sends a frame whose calls run the program's `handler`, and waits for the
    // reply.
    void Exchange(Frame &frame, const char *handler)
    {
        const std::vector<uint8_t> bytes = frame.Take();

        CallRecorder::Record(recording_, handler, frame.Calls(), bytes);
        responsive_ = false;
        reply_ = host_->Exchange(bytes);
        responsive_ = true;
    }

    Effects Event(Frame &frame, const char *handler, int *decoded)
    {
        Exchange(frame, handler);
        NodeReplyReader reader(reply_);
        reader.Array(1);
        reader.Array(decoded != nullptr ? 3 : 2);
        const Effects effects = Decode(&reader);
        if (decoded != nullptr)
            *decoded = reader.Code();
        reader.End();
        return effects;
    }

    Effects Decode(NodeReplyReader *reader)
    {
        const int error = reader->Code();
        size_t count = 0;

        if (error != DYN_OK)
            throw Violation{
                ViolationKind::Expectation,
                "a handler produces a bounded number of effects",
                "a handler's effects could not be recorded: " +
                    CodeName(error) +
                    (error == DYN_ERANGE
                         ? ". The limits per handler are 65,536 effects and "
                           "32 MB; look for an infinite loop that sends "
                           "messages or writes to the store"
                         : "")};
        if (effects_decode(reader->Bytes(), &effects_, &count) != DYN_OK)
            ThrowMalformedReply();
        return {effects_.list, count};
    }

    std::unique_ptr<HostProcess> host_;
    // the most recent effects point into this buffer
    std::vector<uint8_t> reply_;
    effect_list effects_ = {};
    ForkServerId server_;
    std::shared_ptr<CallRecorder::Node> recording_; // null unless recording
    bool responsive_ = false; // the host replied to its latest call
    bool closed_ = false;
};

// Makes a host free its crashed node. Returns false if the host fails to do so.
bool DiscardNode(HostProcess *host)
{
    Frame frame(1);

    frame.Array(1);
    frame.String("node_discard");
    try {
        (void)host->Exchange(frame.Take());
    } catch (const Violation &) {
        return false;
    }
    host->ForgetPrinted();
    return true;
}

std::unique_ptr<NodeHost> (*node_factory)() = MakeIsolatedNode;

} // namespace

std::unique_ptr<NodeHost> MakeIsolatedNode()
{
    return std::make_unique<IsolatedNode>();
}

void SetNodeFactory(std::unique_ptr<NodeHost> (*factory)())
{
    node_factory = factory;
}

std::unique_ptr<NodeHost> MakeNode()
{
    return node_factory();
}

void ReuseCrashedHosts()
{
    for (auto &[server, hosts] : std::exchange(crashed_hosts, {}))
        for (std::unique_ptr<HostProcess> &host : hosts)
            if (idle_hosts[server].size() < kMaxIdle && host->Lives() &&
                DiscardNode(host.get()))
                idle_hosts[server].push_back(std::move(host));
}

void EndNodes()
{
    crashed_hosts.clear();
    idle_hosts.clear();
}

const char *NodeKind()
{
    return "isolated";
}

} // namespace judge
