#include "lab5-tail/quorum_reader_fixture.h"

namespace judge
{

void QuorumReader::FailStale(const std::string &expected,
                             const std::string &seen)
{
    t_.Guards(Harm::Unsafe);
    t_.Fail(expected, seen);
}

void QuorumReader::Learn(const StoreView &view)
{
    const int code = client_.Learn(view);

    if (code == DYN_ENOMEM)
        return;
    t_.ExpectCode(DYN_OK, code, "client_learn");
    if (!newest_ || view.stamp > newest_->stamp)
        newest_ = view;
}

std::optional<StartedGet> QuorumReader::Get(uint32_t partition)
{
    StartedGet begun = {};
    const int code = client_.Get(partition, &begun);

    if (code == DYN_ENOMEM || !newest_)
        return std::nullopt;
    t_.ExpectCode(DYN_OK, code, "client_get");
    const auto first = newest_->replicas.begin() + partition * newest_->n;
    const std::set<uint32_t> replicas(first, first + newest_->n);
    for (const uint32_t node : begun.nodes)
        if (!replicas.contains(node))
            FailStale(Format("the get queries only the replicas of partition "
                             "{} in the newest view, which has stamp {}: {}",
                             partition, newest_->stamp,
                             ShowNodes({first, first + newest_->n})),
                      ShowNodes(begun.nodes));
    t_.Expect(!begun.nodes.empty(), "the get queries its replicas", "no nodes");
    if (gets_.contains(begun.get))
        FailStale("a new number for this get, so that it cannot take the "
                  "replies to an earlier get for its own",
                  Format("get {}, which has been used before", begun.get));
    gets_[begun.get] = {{begun.nodes.begin(), begun.nodes.end()}, {}};
    return begun;
}

void QuorumReader::Answer(uint64_t get, uint32_t node)
{
    bool over = false;
    const int code = client_.Answered(get, node, &over);
    const auto found = gets_.find(get);

    if (code == DYN_ETODO)
        t_.ExpectCode(DYN_OK, code, "client_answered");
    if (found == gets_.end() || code == DYN_ENOMEM)
        return;
    Replies &replies = found->second;
    if (replies.queried.contains(node))
        replies.replied.insert(node);
    if (over && replies.open && replies.replied.size() < r_)
        FailStale(Format("get {} completes only when {} different replicas "
                         "that it queried have replied",
                         get, r_),
                  Format("*over is true, but the number of such replies is {}",
                         replies.replied.size()));
    replies.open = replies.open && !over;
}

void QuorumReader::GiveUp(uint64_t get)
{
    client_.GiveUp(get);
    if (gets_.contains(get))
        gets_[get].open = false;
}

void QuorumReader::Missing(uint32_t node)
{
    client_.Missing(node);
}

} // namespace judge
