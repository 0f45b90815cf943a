#include "cluster/proxy.h"

#include "cluster/proxy_link.h"
#include "judge/support/violation.h"

#include <algorithm>
#include <functional>
#include <future>
#include <mutex>
#include <set>
#include <string>
#include <thread>

extern "C" {
#include "runtime/listener.h"
}

namespace judge
{

struct Proxy::State {
    struct Listener {
        listener *port = nullptr;
        State *state;
        node_id to;
    };

    ProxyContext context;
    std::map<node_id, std::unique_ptr<Listener>> listeners;
    std::set<ProxyLink *> links; // a link deletes itself when closed
    uv_async_t wake;
    std::mutex mutex;
    std::vector<std::function<void()>> tasks; // guarded by mutex
    std::thread thread;

    // Runs `task` on the proxy's thread, and waits for it to finish.
    void RunInLoop(const std::function<void()> &task)
    {
        std::promise<void> done;

        {
            const std::lock_guard<std::mutex> guard(mutex);
            tasks.push_back([&] {
                task();
                done.set_value();
            });
        }
        uv_async_send(&wake);
        done.get_future().wait();
    }

    void RunTasks()
    {
        std::vector<std::function<void()>> batch;
        {
            const std::lock_guard<std::mutex> guard(mutex);
            batch.swap(tasks);
        }
        for (const auto &task : batch)
            task();
    }

    bool DeliverNext(const std::set<node_id> &paused)
    {
        std::map<node_id, ProxyLink *> oldest; // by receiver

        RankDueFrames(paused);
        for (ProxyLink *link : links) {
            if (link->Frames().empty() || link->Frames()[0].rank == 0 ||
                !link->CanDeliver(paused))
                continue;
            ProxyLink *&best = oldest[link->Receiver()];

            if (best == nullptr ||
                link->Frames()[0].rank < best->Frames()[0].rank)
                best = link;
        }
        for (const auto &[receiver, link] : oldest) {
            context.causes[receiver] = link->Frames()[0].rank;
            link->DeliverFirst();
            link->Pump();
        }
        // Nothing was delivered, so the next messages will be triggered by
        // timers or client requests. Give those events new ranks.
        if (oldest.empty())
            for (const auto &target : context.targets)
                context.causes[target.first] = ++context.last_rank;
        return !oldest.empty();
    }

    // Numbers the due frames in the order in which the simulator would deliver
    // them, which is independent of the order in which they reached the proxy.
    void RankDueFrames(const std::set<node_id> &paused)
    {
        std::vector<ProxyLink::Frame *> due;

        for (ProxyLink *link : links)
            if (link->CanDeliver(paused))
                for (ProxyLink::Frame &frame : link->Frames())
                    if (frame.rank == 0 && frame.due_ms <= context.NowMs())
                        due.push_back(&frame);
        std::ranges::sort(due,
                          [](const auto *a, const auto *b) { return *a < *b; });
        for (ProxyLink::Frame *frame : due)
            frame->rank = ++context.last_rank;
    }

    void Close()
    {
        for (auto &[to, listener] : listeners)
            listener_close(listener->port);
        for (ProxyLink *link : std::set<ProxyLink *>(links))
            link->Close();
        uv_close(reinterpret_cast<uv_handle_t *>(&wake), nullptr);
    }
};

Proxy::Proxy() : state_(std::make_unique<State>())
{
    State *state = state_.get();

    if (uv_loop_init(&state->context.loop) != 0)
        throw InfraError("cannot create the proxy's event loop");
    uv_async_init(&state->context.loop, &state->wake, [](uv_async_t *wake) {
        static_cast<State *>(wake->data)->RunTasks();
    });
    state->wake.data = state;
    state->thread =
        std::thread([state] { uv_run(&state->context.loop, UV_RUN_DEFAULT); });
}

Proxy::~Proxy()
{
    state_->RunInLoop([this] { state_->Close(); });
    state_->thread.join();
    uv_loop_close(&state_->context.loop);
}

uint16_t Proxy::Open(node_id to)
{
    uint16_t port = 0;
    int error = 0;

    state_->RunInLoop([&] {
        auto listener = std::make_unique<State::Listener>();

        listener->state = state_.get();
        listener->to = to;
        listener_setup setup = {};
        setup.loop = &state_->context.loop;
        setup.self = to;
        setup.is_private = true;
        setup.owner = listener.get();
        setup.connected = [](void *owner, int socket) {
            const auto *from = static_cast<State::Listener *>(owner);
            State *state = from->state;
            auto *link = new ProxyLink(
                &state->context, from->to, socket,
                [state](ProxyLink *closed) { state->links.erase(closed); });

            // The link is already closing if its constructor failed.
            if (!link->Closing())
                state->links.insert(link);
        };
        error = listener_open(&listener->port, &setup, &port);
        if (error == 0)
            state_->listeners[to] = std::move(listener);
    });
    if (error != 0)
        throw InfraError(std::string("cannot open a port for the proxy: ") +
                         uv_strerror(error));
    return port;
}

void Proxy::SetTargetPort(node_id to, uint16_t port)
{
    state_->RunInLoop([=, this] { state_->context.targets[to] = port; });
}

void Proxy::Cut(node_id from, node_id to)
{
    state_->RunInLoop([=, this] {
        bool *cut = &state_->context.rules[{from, to}].cut;

        if (!*cut)
            state_->context.RecordEvent(ProxyEvent::Kind::Cut, from, to);
        *cut = true;
    });
}

void Proxy::Join(node_id from, node_id to)
{
    state_->RunInLoop([=, this] {
        bool *cut = &state_->context.rules[{from, to}].cut;

        if (*cut)
            state_->context.RecordEvent(ProxyEvent::Kind::Join, from, to);
        *cut = false;
    });
}

void Proxy::Delay(node_id from, node_id to, uint32_t ms)
{
    state_->RunInLoop(
        [=, this] { state_->context.rules[{from, to}].delay_ms = ms; });
}

void Proxy::Fault(node_id from, node_id to, FrameFault fault, uint64_t k)
{
    state_->RunInLoop([=, this] {
        LinkRules &rules = state_->context.rules[{from, to}];

        rules.faults[rules.counts.arrived + k] = fault;
    });
}

void Proxy::SetClock(uint64_t now_ms)
{
    state_->RunInLoop([&] {
        state_->context.stepped_ms = now_ms;
        for (ProxyLink *link : std::set<ProxyLink *>(state_->links))
            link->Pump();
    });
}

void Proxy::EnableLockstep()
{
    state_->RunInLoop([this] { state_->context.lockstep = true; });
}

bool Proxy::DeliverNext(const std::set<node_id> &paused)
{
    bool delivered = false;

    state_->RunInLoop([&] { delivered = state_->DeliverNext(paused); });
    return delivered;
}

uint64_t Proxy::NextDueMs(const std::set<node_id> &paused)
{
    uint64_t next = UINT64_MAX;

    state_->RunInLoop([&] {
        for (ProxyLink *link : state_->links)
            if (link->CanDeliver(paused) && !link->Frames().empty())
                next = std::min(next, link->Frames()[0].due_ms);
    });
    return next;
}

std::set<std::pair<node_id, node_id>> Proxy::Connections()
{
    std::set<std::pair<node_id, node_id>> established;

    state_->RunInLoop([&] {
        for (const ProxyLink *link : state_->links)
            if (const auto ends = link->Established())
                established.insert(*ends);
    });
    return established;
}

uint64_t Proxy::Activity()
{
    uint64_t sum = 0;

    state_->RunInLoop([&] {
        for (const auto &[link, rules] : state_->context.rules)
            sum += rules.counts.arrived + rules.counts.delivered +
                   rules.counts.lost;
    });
    return sum;
}

LinkCounts Proxy::Counts(node_id from, node_id to)
{
    LinkCounts counts;

    state_->RunInLoop(
        [&] { counts = state_->context.rules[{from, to}].counts; });
    return counts;
}

void Proxy::Record()
{
    state_->RunInLoop([this] { state_->context.record = true; });
}

std::vector<ProxyEvent> Proxy::TakeEvents()
{
    std::vector<ProxyEvent> events;

    state_->RunInLoop([&] { events.swap(state_->context.events); });
    return events;
}

} // namespace judge
