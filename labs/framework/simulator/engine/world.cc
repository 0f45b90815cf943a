// world.cc: the public methods of World, which tests call.
#include "consistency/value_tracking.h"
#include "judge/cases/schedule_enumerator.h"
#include "simulator/engine/simulation.h"
#include "simulator/owned_message.h"

namespace judge
{

std::string ValueName(uint64_t number)
{
    std::string name(1, static_cast<char>('a' + number % 26));

    if (number >= 26)
        name += std::to_string(number / 26);
    return name;
}

ClientOperation GetVia(uint32_t node, const std::string &key)
{
    ClientOperation get;

    get.node = node;
    get.key = key;
    return get;
}

ClientOperation PutVia(uint32_t node, const std::string &key,
                       const std::string &value)
{
    ClientOperation put = GetVia(node, key);

    put.is_put = true;
    put.value = value;
    return put;
}

ClientOperation ClientOperation::AfterMs(uint32_t ms) const
{
    ClientOperation copy = *this;

    copy.after_ms = ms;
    return copy;
}

ClientOperation ClientOperation::WithContext() const
{
    ClientOperation copy = *this;

    copy.with_context = true;
    return copy;
}

ClientOperation ClientOperation::WithoutFailover() const
{
    ClientOperation copy = *this;

    copy.no_failover = true;
    return copy;
}

ClientOperation ClientOperation::OnlyAfterARead() const
{
    ClientOperation copy = *this;

    copy.requires_read = true;
    return copy;
}

World::World(Trial &t, const Setup &setup)
{
    ReuseCrashedHosts();
    state_ = std::make_unique<State>(t, setup);
}

World::~World()
{
    if (state_->recorder)
        CallRecorder::KeepSteps(state_->trace, state_->recorder->Scenario());
    state_->t.KeepRun(state_->trace.Text(), state_->fault_log, state_->events,
                      state_->last_moment);
}

void World::Client(std::vector<ClientOperation> operations)
{
    State::ClientState client;

    client.operations.assign(operations.begin(), operations.end());
    state_->clients.push_back(std::move(client));
}

void World::Run()
{
    try {
        state_->Run();
    } catch (const DuplicateState &) {
        Close(); // lets the next run reuse the host processes
        throw;
    }
}

int World::BeginPut(uint32_t node, const std::string &key,
                    const std::string &value)
{
    return Invoke(node, /*is_put=*/true, key, value);
}

int World::BeginGet(uint32_t node, const std::string &key)
{
    return Invoke(node, /*is_put=*/false, key, "");
}

int World::Invoke(uint32_t node, bool is_put, const std::string &key,
                  const std::string &value)
{
    state_->unfinished++;
    return state_->StartOperation(-1, node, is_put, key, value);
}

int World::PutAfter(uint32_t node, const std::string &key,
                    const std::string &value, int get)
{
    state_->unfinished++;
    return state_->StartOperation(-1, node, true, key, value,
                                  {get, ContextOf(get)});
}

int World::PutWith(uint32_t node, const std::string &key,
                   const std::string &value, const std::string &context)
{
    state_->unfinished++;
    return state_->StartOperation(-1, node, true, key, value, {{}, context});
}

int World::Invoke(const Operation &operation, const std::string &context)
{
    while (static_cast<int>(state_->clients.size()) <= operation.client)
        Client({});
    state_->unfinished++;
    return state_->StartOperation(
        operation.client, operation.node - 1, operation.is_put, operation.key,
        operation.value,
        {operation.context_of,
         operation.context_of ? ContextOf(*operation.context_of) : context},
        operation.is_local);
}

bool World::IsPending(int op) const
{
    return state_->Pending(op);
}

uint64_t World::NowUs() const
{
    return state_->now;
}

const std::string &World::ContextOf(int op) const
{
    static const std::string none;
    const size_t index = static_cast<size_t>(op);

    return state_->history.at(index).is_put ? none : state_->contexts[index];
}

void World::Quiet(uint64_t ms)
{
    const uint64_t until = state_->now + ms * State::kMs;

    while (state_->Step(until))
        continue;
    state_->AdvanceTo(until);
}

bool World::RunNext(uint64_t until_us)
{
    if (state_->Step(until_us))
        return true;
    state_->AdvanceTo(until_us);
    return false;
}

void World::Cut(uint32_t from, uint32_t to)
{
    state_->SetCut(from, to, true);
}

void World::Join(uint32_t from, uint32_t to)
{
    state_->SetCut(from, to, false);
}

void World::Crash(uint32_t node)
{
    if (state_->nodes.at(node).host != nullptr)
        state_->Die(node, 0);
}

void World::Restart(uint32_t node)
{
    if (state_->nodes.at(node).host == nullptr)
        state_->Start(node);
}

void World::RestartEmpty(uint32_t node)
{
    state_->Wipe(node);
    state_->Start(node);
}

void World::Pause(uint32_t node)
{
    state_->PauseNow(node);
}

void World::Resume(uint32_t node)
{
    state_->ResumeNow(node);
}

void World::Wipe(uint32_t node)
{
    state_->recorder.reset(); // a scenario cannot leave a wiped node down
    state_->Wipe(node);
}

void World::Slow(uint32_t node, uint32_t factor)
{
    state_->SlowBy(node, factor);
}

void World::Heal()
{
    state_->Heal();
}

bool World::IsUp(uint32_t node) const
{
    return state_->nodes.at(node).host != nullptr;
}

bool World::IsPaused(uint32_t node) const
{
    return state_->nodes.at(node).paused;
}

// The "status?" handler only sends a reply, so its effects need not be applied.
std::string World::StatusOf(uint32_t node)
{
    State::Node &state = state_->nodes.at(node);
    OwnedMessage request;
    Effects effects;
    message reply = {};
    int decoded = DYN_OK;

    request.kind = MESSAGE_ASK_STATUS;
    state_->Guarded(
        node,
        [&] {
            effects =
                state.host->Message(state_->ClockMs(node), State::kClientSender,
                                    Slice(BytesOf(request)), &decoded);
        },
        false);
    // Skip the notes that precede the reply.
    const size_t first = FirstEffects(effects, 0).count;
    if (first < effects.count)
        (void)message_decode(&reply, effects.list[first].bytes);
    return std::string(View(reply.value));
}

void World::Close()
{
    state_->Close();
}

const History &World::Operations() const
{
    return state_->history;
}

const std::vector<node_id> &World::Nodes() const
{
    return state_->ids;
}

uint32_t World::DiskOf(uint32_t node) const
{
    return state_->nodes.at(node).disk;
}

const Entries &World::Stored(uint32_t node) const
{
    return state_->nodes.at(node).stored;
}

uint64_t World::Events() const
{
    return state_->events;
}

uint64_t World::Writes() const
{
    return state_->writes;
}

uint64_t World::Digest() const
{
    return state_->digest;
}

const TraceLog &World::Trace() const
{
    return state_->trace;
}

void World::SetTracing(bool on)
{
    state_->trace.Record(on);
}

StepRecorder *World::Recorder()
{
    return state_->recorder ? &*state_->recorder : nullptr;
}

void World::Expect(const Finding &finding)
{
    state_->Expect(finding, {});
}

void World::State::Expect(const Finding &finding, std::optional<uint32_t> node)
{
    if (finding.verdict == Finding::Verdict::Undecided)
        throw std::runtime_error("the checker could not reach a verdict: " +
                                 finding.text);
    // A stub that fails every put never loses a write, so the checkers alone
    // would not catch it.
    for (const Operation &op : Operations())
        if (op.code == DYN_ETODO) {
            const char *const rule = "every handler is implemented";

            if (recorder)
                recorder->Fail(rule, false);
            Fail(rule, DescribeOperation(op) + " returned DYN_ETODO", {op.id});
        }
    if (finding.verdict == Finding::Verdict::Broken) {
        std::string text = finding.text;

        // Tracing is enabled only for runs that appear in a report.
        if (trace.On() && finding.at) {
            const std::string where = DescribeHolders(trace.Text(), finding);

            text += (where.empty() ? "" : ". ") + where;
        }
        if (recorder) {
            recorder->Fail(finding.rule, false);
            recorder->ExpectGuarantees();
        }
        t.Concerns(finding.key);
        Mark(finding.rule, text, finding.operations, node, finding.missing,
             finding.at, /*is_symptom=*/true);
        Violation violation = t.ViolationOf(finding.rule, text);
        violation.harm = HarmOf(finding);
        throw violation;
    }
}

void World::Break(const std::string &rule, const std::string &text,
                  const std::vector<int> &ops)
{
    if (Recorder() != nullptr)
        Recorder()->Fail(rule, false);
    state_->Fail(rule, text, ops);
}

} // namespace judge
