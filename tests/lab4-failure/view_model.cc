#include "lab4-failure/view_model.h"

#include "judge/api/contract_checks.h"
#include "lab4-failure/student_detector.h"

#include <algorithm>
#include <map>

namespace judge
{
namespace
{

// The size of one encoded change, in bytes.
const size_t kChangeBytes = 21;

uint64_t ReadNumber(const std::string &bytes, size_t at, size_t size)
{
    uint64_t number = 0;

    for (size_t i = at; i < at + size; i++)
        number = number * 256 + static_cast<unsigned char>(bytes[i]);
    return number;
}

bool IsValidChange(const Change &change)
{
    const bool join = change.kind == VIEW_JOIN && change.weight >= 1 &&
                      change.weight <= RING_WEIGHT_MAX,
               leave = change.kind == VIEW_LEAVE && change.weight == 0;

    return change.stamp >= 1 && (join || leave);
}

// Compares two lists of changes. For a long list, the failure message also
// points out the first difference. `of` names the view.
void ExpectSameChanges(Trial &t, const Changes &seen, const Changes &right,
                       const std::string &of)
{
    const size_t same = static_cast<size_t>(
        std::ranges::mismatch(seen, right).in1 - seen.begin());
    const auto at = [&](const Changes &changes) {
        return same < changes.size() ? Show(changes[same]) : "none";
    };
    const std::string where = right.size() > 8
                                  ? Format("\nThe first difference is at index "
                                           "{}: expected {}, but got {}",
                                           same, at(right), at(seen))
                                  : "";

    if (seen != right)
        t.Fail("the changes in " + of + ": " + Show(right), Show(seen) + where);
}

// Formats the members and weights in an encoded ring, such as "5 weight 2, 7
// weight 1".
std::string ShowWeights(const std::string &encoding)
{
    const size_t head = 20, each = 8;
    const uint64_t count =
        encoding.size() < head ? 0 : ReadNumber(encoding, head - 4, 4);
    std::string text;

    if (encoding.size() < head || (encoding.size() - head) / each < count)
        return ShowBytes(encoding);
    for (size_t at = head; at < head + count * each; at += each)
        text += Format("{}{} weight {}", at > head ? ", " : "",
                       ReadNumber(encoding, at, 4),
                       ReadNumber(encoding, at + 4, 4));
    return text.empty() ? "no nodes" : text;
}

StudentView DecodedView(Trial &t, const Changes &changes)
{
    std::optional<StudentView> view;

    t.ExpectCode(DYN_OK, StudentView::Decode(t, ViewBytesOf(changes), &view),
                 "view_decode with a valid encoding");
    return *view;
}

} // namespace

void ExpectSamePlacement(Trial &t, const SeenRing &seen, const SeenRing &right)
{
    const std::string weights = ShowWeights(right.encoding);
    const auto [ours, theirs] =
        std::ranges::mismatch(right.places, seen.places);

    t.Expect(seen.members == right.members,
             "the ring's members: " + ShowNodes(right.members),
             ShowNodes(seen.members));
    t.Expect(ShowWeights(seen.encoding) == weights,
             "the ring's members and weights: " + weights,
             ShowWeights(seen.encoding));
    if (ours != right.places.end() && theirs != seen.places.end())
        t.Fail(
            Format(
                "in the ring built from these joins and leaves in this order, "
                "the first node at or after {}/64 of the way around is node {}",
                ours - right.places.begin(), *ours),
            Format("node {}", *theirs));
    ExpectBytes(t, seen.encoding, right.encoding,
                "the output of ring_encode for the ring");
}

// ---- The model ----

std::optional<ViewModel> ViewModel::Read(const std::string &bytes)
{
    ViewModel model;
    Changes listed;

    if (bytes.size() < 4 || (bytes.size() - 4) % kChangeBytes != 0 ||
        ReadNumber(bytes, 0, 4) != (bytes.size() - 4) / kChangeBytes)
        return std::nullopt;
    for (size_t at = 4; at < bytes.size(); at += kChangeBytes) {
        const Change change = {
            ReadNumber(bytes, at, 8),
            static_cast<node_id>(ReadNumber(bytes, at + 8, 4)),
            static_cast<node_id>(ReadNumber(bytes, at + 12, 4)),
            static_cast<uint32_t>(ReadNumber(bytes, at + 16, 1)),
            static_cast<uint32_t>(ReadNumber(bytes, at + 17, 4))};

        if (!IsValidChange(change))
            return std::nullopt;
        listed.push_back(change);
        model.changes_.insert(change);
    }
    // The changes must be in strictly ascending order.
    if (model.All() != listed)
        return std::nullopt;
    return model;
}

int ViewModel::Add(Change change)
{
    change.stamp = 1;
    if (!changes_.empty()) {
        if (changes_.rbegin()->stamp == UINT64_MAX)
            return DYN_ERANGE;
        change.stamp = changes_.rbegin()->stamp + 1;
    }
    changes_.insert(change);
    return DYN_OK;
}

bool ViewModel::IsMember(node_id node) const
{
    bool member = false;

    for (const Change &change : changes_)
        if (change.node == node)
            member = change.kind == VIEW_JOIN;
    return member;
}

int ViewModel::Join(node_id by, node_id node, uint32_t weight)
{
    if (weight == 0 || weight > RING_WEIGHT_MAX)
        return DYN_EINVAL;
    if (IsMember(node))
        return DYN_EEXIST;
    return Add({0, by, node, VIEW_JOIN, weight});
}

int ViewModel::Leave(node_id by, node_id node)
{
    if (!IsMember(node))
        return DYN_ENOENT;
    return Add({0, by, node, VIEW_LEAVE, 0});
}

std::vector<node_id> ViewModel::Members() const
{
    std::set<node_id> members;

    for (const Change &change : changes_) {
        if (change.kind == VIEW_JOIN)
            members.insert(change.node);
        else
            members.erase(change.node);
    }
    return {members.begin(), members.end()};
}

std::string ViewModel::Bytes() const
{
    return ViewBytesOf(All());
}

std::string ViewBytesOf(const Changes &changes)
{
    std::string bytes = BigEndian(changes.size(), 4);

    for (const Change &change : changes)
        bytes += BigEndian(change.stamp, 8) + BigEndian(change.by, 4) +
                 BigEndian(change.node, 4) + BigEndian(change.kind, 1) +
                 BigEndian(change.weight, 4);
    return bytes;
}

std::vector<node_id> RingMembers(const ring_config &config,
                                 const Changes &changes)
{
    std::map<node_id, uint64_t> weights;
    std::vector<node_id> members;

    for (const Change &change : changes) {
        std::map<node_id, uint64_t> joined = weights;
        uint64_t sum = 0;
        bool fits = true;

        if (change.kind == VIEW_LEAVE) {
            weights.erase(change.node);
            continue;
        }
        joined.insert({change.node, change.weight});
        for (const auto &[node, weight] : joined)
            sum += weight;
        for (const auto &[node, weight] : joined)
            fits = fits && (config.strategy == RING_PARTITIONS
                                ? config.partitions * weight >= sum
                                : config.tokens * weight <= RING_TOKENS_MAX);
        if (fits)
            weights = joined;
    }
    for (const auto &[node, weight] : weights)
        members.push_back(node);
    return members;
}

// ---- The student's view and the model together ----

ViewTwin::ViewTwin(Trial &trial, const Changes &changes)
    : t(&trial), view(DecodedView(trial, changes)),
      model(ViewModel::Read(ViewBytesOf(changes)).value())
{
}

// If the stamps have run out, any error will do.
static void ExpectChangeCode(Trial &t, int expected, int seen, const char *of)
{
    if (expected != DYN_ERANGE || seen == DYN_OK)
        t.ExpectCode(expected, seen, of);
}

void ViewTwin::Join(node_id by, node_id node, uint32_t weight)
{
    ExpectChangeCode(*t, model.Join(by, node, weight),
                     view.Join(by, node, weight), "view_join");
}

void ViewTwin::Leave(node_id by, node_id node)
{
    ExpectChangeCode(*t, model.Leave(by, node), view.Leave(by, node),
                     "view_leave");
}

void ViewTwin::Merge(const ViewTwin &from)
{
    model.Merge(from.model);
    t->ExpectCode(DYN_OK, view.Merge(from.view), "view_merge");
}

void ViewTwin::ExpectChanges(const std::string &when) const
{
    const Changes right = model.All();
    const std::vector<node_id> members = model.Members();
    const std::string of = view.Name() + " " + when;

    ExpectSameChanges(*t, view.AllChanges(right.size()), right, of);
    const std::vector<node_id> seen = view.AllMembers(members.size());
    t->Expect(seen == members,
              "the members of " + of + ": " + ShowNodes(members) +
                  "\nThese members follow from the changes " + Show(right),
              ShowNodes(seen));
}

void ViewTwin::ExpectMatchesModel(const std::string &when) const
{
    const std::string right = model.Bytes();
    const Digest digest = Md5(right);
    const std::string expected_hash(digest.begin(), digest.end());
    std::string hash;

    ExpectChanges(when);
    ExpectBytes(*t, view.Bytes(), right,
                Format("the encoding of {} {}", view.Name(), when));
    t->ExpectCode(DYN_OK, view.Hash(&hash), "view_hash");
    t->Expect(
        hash == expected_hash,
        Format(
            "view_hash returns the MD5 of all {} bytes of the view's encoding",
            right.size()),
        "a different hash");
}

void ViewTwin::ExpectRing(const ring_config &config) const
{
    const SeenRing right = RingOf(*t, config, model.All());
    const std::vector<node_id> members = RingMembers(config, model.All());
    SeenRing seen;

    t->Expect(right.members == members,
              "ring.c builds a ring with the members " + ShowNodes(members) +
                  "\nThis failure is in ring.c, not view.c. If you have no "
                  "ring.c, the reference implementation is used.",
              ShowNodes(right.members));
    t->ExpectCode(DYN_OK, view.Ring(config, &seen), "view_ring");
    ExpectSamePlacement(*t, seen, right);
}

} // namespace judge
