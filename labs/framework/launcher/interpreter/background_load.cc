#include "launcher/interpreter/background_load.h"

#include "scenario/line_reader.h"

#include <algorithm>
#include <utility>

namespace judge
{
namespace
{

// The number of keys is prime, so that round-robin selection sends each key
// through every node.
constexpr uint64_t kLoadKeys = 17;
// Each pending operation uses a connection.
constexpr size_t kMaxPendingLoad = 200;
constexpr uint64_t kUsPerSecond = 1'000'000;

} // namespace

BackgroundLoad::BackgroundLoad(Stage &stage, int client, uint32_t per_second)
    : stage_(stage), client_(client), interval_us_(kUsPerSecond / per_second),
      next_us_(stage.NowUs())
{
}

void BackgroundLoad::StartNext(node_id node)
{
    Operation operation;

    operation.client = client_;
    operation.node = node;
    operation.key = Format("load{}", started_++ % kLoadKeys);
    if (const auto get = unused_get_.extract(operation.key)) {
        operation.is_put = true;
        operation.value = Format("v{}", stage_.Operations().size());
        operation.context_of = get.mapped();
    }
    pending_.push_back(stage_.Invoke(operation));
}

void BackgroundLoad::Tick()
{
    std::vector<node_id> up;

    for (const int op : std::exchange(pending_, {})) {
        const Operation &operation = stage_.Operations()[size_t(op)];

        if (stage_.IsPending(op))
            pending_.push_back(op);
        else if (!Succeeded(operation))
            (operation.returned == kNever ? unanswered_ : failed_)++;
        else
            latencies_us_.push_back(operation.returned_us -
                                    operation.invoked_us);
        if (Succeeded(operation) && !operation.is_put)
            unused_get_[operation.key] = op;
    }
    for (const node_id node : stage_.Nodes())
        if (stage_.IsUp(node))
            up.push_back(node);
    for (; next_us_ <= stage_.NowUs(); next_us_ += interval_us_)
        if (up.empty() || pending_.size() >= kMaxPendingLoad)
            unanswered_++;
        else
            StartNext(up[started_ % up.size()]);
}

std::vector<BackgroundLoad::Sample> BackgroundLoad::SortedSamples() const
{
    std::vector<Sample> samples;

    for (const uint64_t us : latencies_us_)
        samples.emplace_back(us, false);
    std::ranges::sort(samples);
    const uint64_t median_us =
        samples.empty() ? 0 : samples[samples.size() / 2].first;

    // Ignoring the requests in flight would reward a store that never replies.
    // Those that have only just started say nothing about the tail.
    for (const int op : pending_) {
        const uint64_t age_us =
            stage_.NowUs() - stage_.Operations()[size_t(op)].invoked_us;

        if (age_us > median_us && age_us >= kTickMs * kMicrosPerMs)
            samples.emplace_back(age_us, true);
    }
    std::ranges::sort(samples);
    samples.insert(samples.end(), failed_ + unanswered_, {kNever, false});
    return samples;
}

std::string BackgroundLoad::Summary() const
{
    const std::vector<Sample> samples = SortedSamples();
    const auto percentile = [&](uint64_t per_thousand) {
        const auto [us, in_flight] =
            samples[(samples.size() * per_thousand + 999) / 1000 - 1];

        return us == kNever ? "missed"
                            : (in_flight ? "over " : "") +
                                  NemesisMs(us / 100 * 100) + " ms";
    };
    std::string text =
        Format("load: {} succeeded, {} failed, {} unanswered, {} in flight",
               latencies_us_.size(), failed_, unanswered_, pending_.size());

    if (!samples.empty())
        text += "; median " + percentile(500) + ", p99 " + percentile(990) +
                (samples.size() >= 1000 ? ", p99.9 " + percentile(999) : "") +
                ", slowest " + percentile(1000);
    return text + "\n";
}

} // namespace judge
