#include "harness/interpreter/background_load.h"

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
    operation.key = "load" + std::to_string(started_++ % kLoadKeys);
    if (const auto get = unused_get_.extract(operation.key)) {
        operation.is_put = true;
        operation.value = "v" + std::to_string(stage_.Operations().size());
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

std::string BackgroundLoad::Summary() const
{
    std::vector<uint64_t> sorted = latencies_us_;
    std::string text = "load: " + std::to_string(sorted.size()) +
                       " succeeded, " + std::to_string(failed_) + " failed, " +
                       std::to_string(unanswered_) + " unanswered, " +
                       std::to_string(pending_.size()) + " in flight";

    std::sort(sorted.begin(), sorted.end());
    if (!sorted.empty())
        text += "; median " + NemesisMs(sorted[sorted.size() / 2] / 100 * 100) +
                " ms, slowest " + NemesisMs(sorted.back() / 100 * 100) + " ms";
    return text + "\n";
}

} // namespace judge
