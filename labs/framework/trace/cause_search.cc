#include "trace/cause_search.h"

#include "trace/coordinator_errors.h"
#include "trace/replica_errors.h"
#include "trace/value_history.h"

#include <algorithm>

namespace judge
{
namespace
{

class CauseSearch
{
  public:
    CauseSearch(const Trace &trace, const TraceLinks &links)
        : trace_(trace), links_(links),
          violation_(trace.events[links.violations.front()]),
          end_(std::min(links.violations.front(), DetectedAt(trace, links)))
    {
        for (const uint64_t op : violation_.ops)
            if (links.operations.contains(op) &&
                links.operations.at(op).request < end_ &&
                links.operations.at(op).invoke != kNoEvent)
                named_.push_back(op);
        // If the violation is not a symptom, it comes from a test's check of
        // the latest operation, so put that operation first.
        if (!violation_.symptom)
            std::sort(named_.rbegin(), named_.rend());
        else if (const auto op = trace.events[end_].op)
            std::stable_partition(named_.begin(), named_.end(),
                                  [&](uint64_t each) { return each == *op; });
        key_ = named_.empty() ? violation_.key : Invocation(named_[0]).key;
    }

    // Returns the earliest error that affects the operations named in the
    // violation, or the values that those operations should have seen.
    std::optional<WrongStep> Run()
    {
        for (const uint64_t op : named_)
            CheckQuorums(op);
        if (!named_.empty() && !violation_.symptom)
            Consider(UnfinishedOperation(trace_, links_, named_[0]));
        for (const auto &[op, it] : links_.operations)
            if (violation_.symptom && it.invoke < end_ &&
                Invocation(op).key == key_)
                Consider(StaleVersion(trace_, links_, op));
        for (const uint64_t op : AcknowledgedPuts())
            CheckValue(op);
        return earliest_;
    }

  private:
    const TraceEvent &Invocation(uint64_t op) const
    {
        return trace_.events[links_.operations.at(op).invoke];
    }

    void Consider(const std::optional<WrongStep> &step)
    {
        if (step && step->event <= end_ &&
            (!earliest_ || step->event < earliest_->event))
            earliest_ = step;
    }

    void CheckQuorums(uint64_t op)
    {
        const OperationLink &operation = links_.operations.at(op);

        Consider(ShortReadQuorum(trace_, links_, op));
        if (IsPut(trace_, operation))
            Consider(ShortWriteQuorum(trace_, links_,
                                      ValueHistory(trace_, links_, op, end_)));
        else if (SkipsWriteBack(trace_, links_, op))
            Consider(WrongStep{operation.reply});
    }

    // Returns the acknowledged puts whose values may have been lost, latest
    // first.
    std::vector<uint64_t> AcknowledgedPuts() const
    {
        constexpr size_t kMaxPuts = 16; // each costs a pass over the trace
        const size_t before =
            named_.empty() ? end_ : links_.operations.at(named_[0]).invoke;
        std::vector<uint64_t> puts;

        for (size_t i = before; i-- > 0 && puts.size() < kMaxPuts;)
            if (const TraceEvent &event = trace_.events[i];
                event.kind == "return" && event.code == 0 &&
                IsPut(trace_, links_.operations.at(*event.op)) &&
                Invocation(*event.op).key == key_ &&
                (!violation_.missing || event.op == violation_.missing))
                puts.push_back(*event.op);
        return puts;
    }

    // Looks for the reason why the get named in the violation did not return
    // the value of `put`. If the violation names no operation, looks for the
    // reason why the replicas did not converge.
    void CheckValue(uint64_t put)
    {
        const OperationLink *get =
            named_.empty() ? nullptr : &links_.operations.at(named_[0]);

        if (get != nullptr && (IsPut(trace_, *get) || get->reply == kNoEvent ||
                               trace_.events[get->reply].code != 0))
            return;
        const ValueHistory value(trace_, links_, put,
                                 get != nullptr ? get->reply : end_);

        if (!value.IsKnown() ||
            (get != nullptr && value.IsIn(trace_.events[get->reply])))
            return;
        Consider(ShortWriteQuorum(trace_, links_, value));
        Consider(FalseAcknowledgement(trace_, links_, value));
        Consider(UnjustifiedDrop(trace_, links_, value));
        for (const uint64_t op : named_)
            Consider(OmittedValue(trace_, links_, op, value));
        if (get == nullptr)
            Consider(MissingRepair(trace_, links_, value));
    }

    const Trace &trace_;
    const TraceLinks &links_;
    const TraceEvent &violation_;
    const size_t end_;
    std::vector<uint64_t> named_; // the first one exposed the violation
    std::optional<std::string> key_;
    std::optional<WrongStep> earliest_;
};

// Returns the last message with a key that the node under test sent.
size_t LastKeyedSend(const Trace &trace, const TraceLinks &links)
{
    for (size_t i = links.violations.front(); i-- > 0;)
        if (const TraceEvent &event = trace.events[i];
            event.kind == "send" && event.n == trace.run.tested && event.key)
            return i;
    return kNoEvent;
}

} // namespace

std::optional<WrongStep> FindWrongStep(const Trace &trace,
                                       const TraceLinks &links)
{
    if (links.violations.empty())
        return std::nullopt;
    const size_t detected = DetectedAt(trace, links);
    const bool is_named =
        detected != kNoEvent && !trace.events[links.violations.front()].symptom;

    if (!trace.run.HasQuorums())
        return is_named ? std::optional(WrongStep{detected}) : std::nullopt;
    if (!is_named && !trace.run.tested)
        return CauseSearch(trace, links).Run();
    // Even correct code sends a wrong message if the node's data is already
    // corrupt. If a node stops sending, a monitor can only point to its last
    // message. In both cases, look for an earlier cause.
    const size_t sent = is_named ? detected : LastKeyedSend(trace, links);

    if (sent != kNoEvent && trace.events[sent].kind == "send")
        for (const auto find :
             {DeletionWhileStarting, AlteredRecord, SilentRetry})
            if (const auto cause = find(trace, links, sent))
                return cause;
    return is_named ? std::optional(WrongStep{detected}) : std::nullopt;
}

} // namespace judge
