#include "cluster/proxy_link.h"

#include <algorithm>
#include <functional>
#include <unistd.h>

extern "C" {
#include "runtime/frame.h"
}

namespace judge
{
namespace
{

constexpr size_t kQueuedMax = 4u << 20; // bytes buffered per link
constexpr uint64_t kHeldMs = 50; // how long Swap waits for the next frame
constexpr size_t kEventsMax = 1u << 22;

} // namespace

uint64_t ProxyContext::NowMs() const
{
    return stepped_ms.value_or(uv_now(&loop));
}

void ProxyContext::RecordEvent(ProxyEvent::Kind kind, node_id from, node_id to,
                               uint64_t number)
{
    if (record && events.size() < kEventsMax)
        events.push_back({kind, uv_hrtime() / 1000, from, to, number});
}

ProxyLink::ProxyLink(ProxyContext *context, node_id to, int socket,
                     std::function<void(ProxyLink *)> on_close)
    : context_(context), to_(to), on_close_(std::move(on_close))
{
    source_.link = target_.link = this;
    uv_tcp_init(&context_->loop, &source_.tcp);
    uv_timer_init(&context_->loop, &timer_);
    timer_.data = this;
    handles_ = 2;
    if (uv_tcp_open(&source_.tcp, socket) != 0) {
        close(socket);
        Close();
    } else {
        Throttle();
    }
}

LinkRules &ProxyLink::Rules()
{
    return context_->rules[{*from_, to_}];
}

std::optional<std::pair<node_id, node_id>> ProxyLink::Established() const
{
    if (!connected_ || closing_ || source_ended_)
        return std::nullopt;
    return std::pair(*from_, to_);
}

// ---- Sender side ----

void ProxyLink::Throttle()
{
    auto *stream = reinterpret_cast<uv_stream_t *>(&source_.tcp);
    size_t buffered = queued_;

    if (closing_ || source_ended_)
        return;
    if (connected_)
        buffered += uv_stream_get_write_queue_size(
            reinterpret_cast<uv_stream_t *>(&target_.tcp));
    const bool wanted = buffered < kQueuedMax;
    if (wanted == reading_)
        return;
    reading_ = wanted;
    if (!wanted) {
        uv_read_stop(stream);
        return;
    }
    uv_read_start(
        stream,
        [](uv_handle_t *handle, size_t, uv_buf_t *buffer) {
            ProxyLink *link = reinterpret_cast<Endpoint *>(handle)->link;

            *buffer =
                uv_buf_init(link->read_buffer_, sizeof link->read_buffer_);
        },
        [](uv_stream_t *from, ssize_t size, const uv_buf_t *) {
            reinterpret_cast<Endpoint *>(from)->link->ReadSource(size);
        });
}

void ProxyLink::ReadSource(ssize_t size)
{
    if (closing_ || size == 0)
        return;
    if (size < 0) {
        // The sender has disconnected, but queued frames are still delivered.
        source_ended_ = true;
        uv_read_stop(reinterpret_cast<uv_stream_t *>(&source_.tcp));
        if (!from_)
            Close();
        else
            Pump();
        return;
    }
    unread_.append(read_buffer_, static_cast<size_t>(size));
    if (from_ || ParseGreeting())
        ParseFrames();
    Pump();
}

// Parses the greeting and starts connecting to the target. Returns false if the
// greeting is incomplete or the link had to be closed.
bool ProxyLink::ParseGreeting()
{
    greeting parsed = {};
    size_t used = 0;
    const slice bytes = {reinterpret_cast<const uint8_t *>(unread_.data()),
                         unread_.size()};

    if (greeting_read(bytes, &parsed, &used) != DYN_OK) {
        Close();
        return false;
    }
    if (used == 0)
        return false;
    from_ = parsed.sender;
    greeting_ = unread_.substr(0, used);
    unread_.erase(0, used);
    Connect();
    return !closing_;
}

void ProxyLink::ParseFrames()
{
    size_t at = 0;

    while (!closing_) {
        const slice rest = {reinterpret_cast<const uint8_t *>(unread_.data()) +
                                at,
                            unread_.size() - at};
        struct frame frame;
        size_t used = 0;

        if (frame_read(rest, &frame, &used) != DYN_OK) {
            Close();
            return;
        }
        if (used == 0)
            break;
        HandleFrame(frame.number, unread_.substr(at, used));
        at += used;
    }
    unread_.erase(0, at);
}

void ProxyLink::DropFrame(ProxyEvent::Kind kind, uint64_t number)
{
    Rules().counts.lost++;
    context_->RecordEvent(kind, *from_, to_, number);
}

void ProxyLink::HandleFrame(uint64_t number, std::string bytes)
{
    LinkRules &rules = Rules();
    const auto fault = rules.faults.find(++rules.counts.arrived);
    std::optional<FrameFault> action;

    if (fault != rules.faults.end()) {
        action = fault->second;
        rules.faults.erase(fault);
    }
    if (context_->lockstep && rules.cut) {
        DropFrame(ProxyEvent::Kind::LoseCut, number);
    } else if (action == FrameFault::Drop) {
        DropFrame(ProxyEvent::Kind::LoseFault, number);
    } else if (action == FrameFault::Swap && !held_) {
        held_ = Frame{context_->NowMs() + kHeldMs, number, std::move(bytes)};
        return;
    } else if (action == FrameFault::Double) {
        context_->RecordEvent(ProxyEvent::Kind::Double, *from_, to_, number);
        Queue(number, bytes);
        Queue(number, std::move(bytes));
    } else {
        Queue(number, std::move(bytes));
    }
    ReleaseHeld();
}

void ProxyLink::Queue(uint64_t number, std::string bytes)
{
    Frame frame{context_->NowMs() + Rules().delay_ms, number, std::move(bytes)};
    auto position = queue_.end();

    if (context_->lockstep) {
        frame.due_ms = std::max(frame.due_ms, context_->NowMs() + 1);
        frame.cause = context_->causes[*from_];
        position = std::upper_bound(queue_.begin(), queue_.end(), frame);
    }
    queued_ += frame.bytes.size();
    queue_.insert(position, std::move(frame));
}

void ProxyLink::ReleaseHeld()
{
    if (!held_)
        return;
    Frame frame = std::move(*held_);

    held_.reset();
    Queue(frame.number, std::move(frame.bytes));
}

// ---- Receiver side ----

void ProxyLink::Connect()
{
    const auto at = context_->targets.find(to_);
    sockaddr_in address;

    if (at == context_->targets.end() || at->second == 0) {
        Close();
        return;
    }
    uv_tcp_init(&context_->loop, &target_.tcp);
    target_opened_ = true;
    handles_++;
    connect_.data = this;
    uv_ip4_addr("127.0.0.1", at->second, &address);
    const int error = uv_tcp_connect(
        &connect_, &target_.tcp, reinterpret_cast<const sockaddr *>(&address),
        [](uv_connect_t *request, int status) {
            auto *link = static_cast<ProxyLink *>(request->data);

            if (link->closing_)
                return;
            if (status != 0) {
                link->Close();
                return;
            }
            link->connected_ = true;
            uv_tcp_nodelay(&link->target_.tcp, 1);
            link->WatchTarget();
            link->Deliver(link->greeting_);
            link->Pump();
        });
    if (error != 0)
        Close();
}

// The target never sends data. We read from it only to detect when it closes
// the connection.
void ProxyLink::WatchTarget()
{
    uv_read_start(
        reinterpret_cast<uv_stream_t *>(&target_.tcp),
        [](uv_handle_t *handle, size_t, uv_buf_t *buffer) {
            ProxyLink *link = reinterpret_cast<Endpoint *>(handle)->link;

            *buffer =
                uv_buf_init(link->read_buffer_, sizeof link->read_buffer_);
        },
        [](uv_stream_t *stream, ssize_t size, const uv_buf_t *) {
            if (size < 0)
                reinterpret_cast<Endpoint *>(stream)->link->Close();
        });
}

void ProxyLink::Deliver(std::string bytes)
{
    auto *write = new Write{{}, std::move(bytes)};
    const uv_buf_t buffer = uv_buf_init(
        write->bytes.data(), static_cast<unsigned>(write->bytes.size()));

    write->request.data = write;
    if (uv_write(&write->request, reinterpret_cast<uv_stream_t *>(&target_.tcp),
                 &buffer, 1, [](uv_write_t *request, int status) {
                     ProxyLink *link =
                         reinterpret_cast<Endpoint *>(request->handle)->link;

                     delete static_cast<Write *>(request->data);
                     if (status != 0)
                         link->Close();
                     else
                         link->Pump();
                 }) != 0) {
        delete write;
        Close();
    }
}

void ProxyLink::DeliverFirst()
{
    Frame frame = std::move(queue_.front());

    queue_.pop_front();
    queued_ -= frame.bytes.size();
    if (Rules().cut && !context_->lockstep) {
        DropFrame(ProxyEvent::Kind::LoseCut, frame.number);
        return;
    }
    Rules().counts.delivered++;
    Deliver(std::move(frame.bytes));
}

void ProxyLink::Pump()
{
    const uint64_t now = context_->NowMs();
    auto *target = reinterpret_cast<uv_stream_t *>(&target_.tcp);
    uint64_t next = UINT64_MAX;

    if (closing_ || !from_)
        return;
    if (held_ && (held_->due_ms <= now || source_ended_))
        ReleaseHeld();
    while (!context_->lockstep && connected_ && !closing_ && !queue_.empty() &&
           queue_.front().due_ms <= now &&
           uv_stream_get_write_queue_size(target) < kQueuedMax)
        DeliverFirst();
    if (closing_)
        return;
    if (source_ended_ && queue_.empty() &&
        (!connected_ || uv_stream_get_write_queue_size(target) == 0)) {
        Close();
        return;
    }
    if (held_)
        next = held_->due_ms;
    if (!queue_.empty() && queue_.front().due_ms < next)
        next = queue_.front().due_ms;
    if (next != UINT64_MAX && next > now && !context_->stepped_ms)
        uv_timer_start(
            &timer_,
            [](uv_timer_t *timer) {
                static_cast<ProxyLink *>(timer->data)->Pump();
            },
            next - now, 0);
    Throttle();
}

// ---- Shutdown ----

void ProxyLink::Close()
{
    const auto closed = [](uv_handle_t *handle) {
        reinterpret_cast<Endpoint *>(handle)->link->HandleClosed();
    };

    if (closing_)
        return;
    closing_ = true;
    if (held_)
        ReleaseHeld();
    for (const Frame &frame : queue_)
        DropFrame(ProxyEvent::Kind::LoseDown, frame.number);
    on_close_(this);
    uv_close(reinterpret_cast<uv_handle_t *>(&source_.tcp), closed);
    if (target_opened_)
        uv_close(reinterpret_cast<uv_handle_t *>(&target_.tcp), closed);
    uv_close(reinterpret_cast<uv_handle_t *>(&timer_), [](uv_handle_t *handle) {
        static_cast<ProxyLink *>(handle->data)->HandleClosed();
    });
}

void ProxyLink::HandleClosed()
{
    if (--handles_ == 0)
        delete this;
}

} // namespace judge
