// view_public_test.cc: public graded tests for view.h.
#include "judge/api/contract_checks.h"
#include "judge/api/step_mix.h"
#include "lab4-failure/student_detector.h"
#include "lab4-failure/view_model.h"

#include <algorithm>
#include <utility>

namespace judge
{
namespace
{

// ---- Part F: changes ----

// If a new change could get a lower stamp than a change that is already in the
// view, the older change would override the new change.
GRADED_TEST(View, AssignsLamportTimestamps,
            "The first change in a view gets stamp 1. Each later change gets "
            "one more than the highest stamp in the view, regardless of "
            "which node issued that stamp.")
{
    ViewTwin one(t), two(t);

    one.ExpectChanges("after view_open");
    one.Join(/*by=*/1, /*node=*/10, /*weight=*/2);
    one.Join(/*by=*/1, /*node=*/11, /*weight=*/1);
    one.Leave(/*by=*/1, /*node=*/10);
    one.ExpectChanges("after three changes");
    two.Join(/*by=*/2, /*node=*/20, /*weight=*/1);
    two.ExpectChanges("after its first change");
    two.Merge(one);
    two.Leave(/*by=*/2, /*node=*/11);
    two.ExpectChanges("after a leave that follows the merge");
    one.Join(/*by=*/1, /*node=*/12, /*weight=*/1);
    one.Join(/*by=*/1, /*node=*/10, /*weight=*/3);
    one.Join(/*by=*/1, /*node=*/13, /*weight=*/1);
    two.Merge(one);
    two.Join(/*by=*/2, /*node=*/11, /*weight=*/1);
    two.ExpectChanges("at the end");
}

GRADED_TEST(View, RejectsDuplicateJoinsAndLeaves,
            "A member cannot join again (DYN_EEXIST), and a non-member "
            "cannot leave (DYN_ENOENT). A rejected call leaves the view "
            "unchanged.")
{
    ViewTwin view(t);

    view.Leave(/*by=*/1, /*node=*/5);
    view.Join(/*by=*/1, /*node=*/5, /*weight=*/1);
    view.Join(/*by=*/2, /*node=*/5, /*weight=*/2);
    view.Leave(/*by=*/1, /*node=*/6);
    view.ExpectChanges("after one join and three rejected calls");
    view.Leave(/*by=*/2, /*node=*/5);
    view.Leave(/*by=*/1, /*node=*/5);
    view.ExpectChanges("after a leave and a rejected call");
    view.Join(/*by=*/1, /*node=*/5, /*weight=*/3);
    view.Join(/*by=*/1, /*node=*/5, /*weight=*/3);
    view.ExpectChanges("after a second join and a rejected call");
}

// ---- Part F: members ----

// If nodes disagree about the membership, some of them write to replicas that
// the others do not read.
GRADED_TEST(ViewMembers, AppliesChangesInOrder,
            "The members are the result of applying all changes in order, "
            "skipping any change that has no effect.")
{
    // Two nodes issue concurrent changes for node 5.
    for (const auto &[first, second] :
         {std::pair<node_id, node_id>{3, 9}, {9, 3}}) {
        ViewTwin one(t), two(t);

        one.Join(first, /*node=*/5, /*weight=*/1);
        two.Join(second, /*node=*/5, /*weight=*/2);
        one.Merge(two);
        one.ExpectChanges("after two concurrent joins of node 5");
        one.Leave(first, /*node=*/5);
        one.ExpectChanges("after two joins and one leave");
        two.Leave(second, /*node=*/5);
        one.Merge(two);
        one.ExpectChanges("after two joins and two leaves");
        one.Join(first, /*node=*/5, /*weight=*/1);
        two.Merge(one);
        two.ExpectChanges("after node 5 has rejoined");
    }
    // A join and a leave get the same stamp, because each is the second change
    // in the view of the node that issues it.
    for (const auto &[first, second] :
         {std::pair<node_id, node_id>{3, 9}, {9, 3}}) {
        ViewTwin one(t), two(t);

        one.Join(first, /*node=*/5, /*weight=*/1);
        two.Merge(one);
        one.Leave(first, /*node=*/5);
        one.Join(first, /*node=*/5, /*weight=*/1);
        two.Join(second, /*node=*/6, /*weight=*/1);
        two.Leave(second, /*node=*/5);
        one.Merge(two);
        one.ExpectChanges("after a join and a leave with the same stamp");
    }
}

GRADED_TEST(ViewMembers, RespectsOutputCapacity,
            "view_members and view_changes return the total count and store "
            "only as many entries as fit.")
{
    ViewTwin view(t);
    Changes changes;
    std::vector<node_id> nodes;

    const uint64_t none = view.view.ListMembers(/*capacity=*/3, &nodes);
    t.Expect(none == 0, "view_members returns 0 for an empty view",
             std::to_string(none));
    for (const node_id node : {70000u, 2u, 300u, 1u})
        view.Join(/*by=*/1, node, /*weight=*/1);
    view.Leave(/*by=*/1, /*node=*/300);
    const Changes all = view.model.All();
    const std::vector<node_id> members = view.model.Members();
    for (uint64_t capacity = 0; capacity <= 6; capacity++) {
        const Changes few(all.begin(),
                          all.begin() + std::min<int64_t>(capacity, 5));
        const uint64_t count = view.view.ListMembers(capacity, &nodes);

        t.Expect(count == 3,
                 "view_members returns 3, regardless of the capacity",
                 std::to_string(count));
        std::ranges::sort(nodes);
        t.Expect(std::ranges::includes(members, nodes),
                 "as many of these members as fit: " + ShowNodes(members),
                 ShowNodes(nodes));
        const uint64_t total = view.view.ListChanges(capacity, &changes);
        t.Expect(total == 5,
                 "view_changes returns 5, regardless of the capacity",
                 std::to_string(total));
        t.Expect(changes == few,
                 "the first changes that fit in the array: " + Show(few),
                 Show(changes));
    }
}

// ---- Part F: merging ----

// Makes node `by` issue a random valid join or leave for one of the nodes 5 to
// 8.
void IssueRandomChange(Trial &t, ViewTwin *view, node_id by)
{
    const node_id node = static_cast<node_id>(t.Between(5, 8));
    const std::vector<node_id> members = view->model.Members();
    const bool member = std::ranges::contains(members, node);

    if (member)
        view->Leave(by, node);
    else
        view->Join(by, node, static_cast<uint32_t>(t.Between(1, 3)));
}

// A merge must not drop any change, or the nodes would never converge on the
// same view.
GRADED_PROPERTY(ViewMerge, ComputesTheUnion, /*cases=*/60,
                "After view_merge, the target contains each change from both "
                "views exactly once, in order. The source view is unchanged.")
{
    ViewTwin one(t), two(t);

    for (uint64_t shared = t.Choose(3); shared > 0; shared--)
        IssueRandomChange(t, &one, /*by=*/1);
    if (t.Choose(2) == 1)
        two.Merge(one);
    for (uint64_t more = t.Choose(4); more > 0; more--)
        IssueRandomChange(t, &one, static_cast<node_id>(t.Between(1, 3)));
    for (uint64_t more = t.Choose(4); more > 0; more--)
        IssueRandomChange(t, &two, /*by=*/2);
    one.Merge(two);
    one.ExpectChanges("after the merge");
    two.ExpectChanges("after it was merged into the other view");
    one.Merge(two);
    one.ExpectChanges("after repeating the merge");
    two.view.Close();
    one.ExpectChanges("after the other view was closed");
    IssueRandomChange(t, &one, /*by=*/1);
    one.ExpectChanges("after one more change");
}

// Gossip delivers changes in any order, along any path, and more than once.
GRADED_PROPERTY(
    ViewMerge, IsOrderIndependent, /*cases=*/40,
    "Views with the same changes have the same members, encoding and hash, "
    "no matter in which order or how many times the changes arrived.")
{
    const size_t count = t.Between(2, 4);
    std::vector<ViewTwin> sources;
    ViewTwin forward(t), back(t);

    for (size_t i = 0; i < count; i++) {
        sources.emplace_back(t);
        if (i > 0 && t.Choose(2) == 1)
            sources[i].Merge(sources[t.Choose(i)]);
        for (uint64_t more = t.Choose(4); more > 0; more--)
            IssueRandomChange(t, &sources[i], static_cast<node_id>(i));
    }
    for (size_t i = 0; i < count; i++)
        forward.Merge(sources[i]);
    for (size_t i = count; i > 0; i--) {
        back.Merge(sources[i - 1]);
        back.Merge(sources[t.Choose(count)]);
    }
    // Pass the changes along a chain of views.
    for (size_t i = 1; i < count; i++)
        sources[i].Merge(sources[i - 1]);
    forward.ExpectMatchesModel("after merging all views in ascending order");
    back.ExpectMatchesModel(
        "after merging all views in descending order, with duplicates");
    sources.back().ExpectMatchesModel("after merging each view into the next");
}

// Returns a few sorted changes that often tie in their leading fields.
Changes DrawTiedChanges(Trial &t)
{
    std::set<Change> changes;

    for (uint64_t count = t.Choose(5); count > 0; count--) {
        const auto weight = static_cast<uint32_t>(t.Choose(3));

        changes.insert({t.Between(1, 2), static_cast<node_id>(t.Choose(2)),
                        static_cast<node_id>(t.Between(5, 6)),
                        weight == 0 ? VIEW_LEAVE : VIEW_JOIN, weight});
    }
    return {changes.begin(), changes.end()};
}

// Interleaves joins, leaves and merges on three views with calls to `check`.
// Some of the joins and leaves must be rejected.
void CheckRandomChanges(Trial &t, uint64_t max_steps,
                        const std::function<void(const ViewTwin &)> &check)
{
    std::vector<ViewTwin> views;
    const auto change = [&](bool join) {
        const auto by = static_cast<node_id>(t.Choose(views.size()));
        const auto node = static_cast<node_id>(t.Between(5, 8));

        if (join)
            views[by].Join(by, node, static_cast<uint32_t>(t.Between(1, 3)));
        else
            views[by].Leave(by, node);
    };
    const auto merge = [&] {
        const auto [into, from] = ChooseTwo(t, views.size());

        views[into].Merge(views[from]);
    };

    while (views.size() < 3)
        if (const Changes changes = DrawTiedChanges(t); changes.empty())
            views.emplace_back(t);
        else
            views.emplace_back(t, changes);
    RunRandomSteps(t, max_steps,
                   {[&] { change(/*join=*/true); },
                    [&] { change(/*join=*/false); }, merge,
                    [&] { check(ChooseFrom(t, views)); }});
    std::ranges::for_each(views, check);
}

GRADED_PROPERTY(ViewMerge, HandlesRandomCallSequences, /*cases=*/60,
                "After any sequence of joins, leaves and merges, a view "
                "behaves as view.h specifies.")
{
    CheckRandomChanges(t, 24, [](const ViewTwin &view) {
        view.ExpectMatchesModel("at this point");
    });
}

// ---- Part F: rings ----

ring_config ChooseRing(Trial &t)
{
    const ring_strategy strategies[] = {RING_PARTITIONS, RING_TOKENS,
                                        RING_TOKENS_PARTITIONS};
    const uint32_t partitions[] = {64, 24, 100}, tokens[] = {8, 1, 3};

    return {strategies[t.Choose(3)], tokens[t.Choose(3)],
            partitions[t.Choose(3)], t.Choose(3)};
}

// With strategy 3, the assignment of partitions depends on the order of joins
// and leaves.
GRADED_PROPERTY(ViewRing, ReplaysChangesInOrder, /*cases=*/20,
                "view_ring builds the ring by calling ring_join or "
                "ring_leave for each change, in order.")
{
    // A ring that was cached for one configuration is wrong for the other.
    const ring_config configs[] = {ChooseRing(t), ChooseRing(t)};

    CheckRandomChanges(t, 10, [&](const ViewTwin &view) {
        view.ExpectRing(ChooseFrom(t, configs));
        view.ExpectChanges("after view_ring");
    });
}

// If view_ring failed on a rejected change, a single bad join would leave the
// cluster without a ring.
GRADED_TEST(ViewRing, SkipsRejectedChanges,
            "view_ring skips any join or leave that the ring rejects, and "
            "builds the ring from the remaining changes.")
{
    ViewTwin view(t), other(t);

    view.ExpectRing({RING_PARTITIONS, 0, 2, 1});
    view.Join(/*by=*/1, /*node=*/5, /*weight=*/1);
    view.Join(/*by=*/1, /*node=*/6, /*weight=*/1);
    // Two partitions are not enough for a third node.
    view.Join(/*by=*/1, /*node=*/7, /*weight=*/1);
    view.ExpectRing({RING_PARTITIONS, 0, 2, 1});
    view.Leave(/*by=*/1, /*node=*/7);
    view.Leave(/*by=*/1, /*node=*/5);
    view.Join(/*by=*/1, /*node=*/8, /*weight=*/1);
    view.ExpectRing({RING_PARTITIONS, 0, 2, 1});
    // Node 9 joins twice. Only the later join stays within RING_TOKENS_MAX
    // (65,536).
    other.Join(/*by=*/2, /*node=*/9, /*weight=*/1);
    other.Join(/*by=*/2, /*node=*/8, /*weight=*/4);
    view.Join(/*by=*/1, /*node=*/9, RING_WEIGHT_MAX);
    view.Merge(other);
    view.ExpectRing({RING_TOKENS, 100, 0, 1});
    other.Merge(view);
    other.ExpectRing({RING_TOKENS_PARTITIONS, 100, 16, 1});
    ViewTwin heavy(t), light(t);
    heavy.Join(/*by=*/1, /*node=*/9, RING_WEIGHT_MAX);
    light.Join(/*by=*/2, /*node=*/9, /*weight=*/3);
    heavy.Merge(light);
    heavy.ExpectRing({RING_TOKENS, 100, 0, 1});
}

// ---- Part F: bytes ----

// The encoding is fixed so that different implementations can gossip with each
// other.
GRADED_TEST(
    ViewEncoding, MatchesTheWireFormat,
    "A view is encoded as the number of changes followed by the changes in "
    "order. The encoding decodes to the same view, and its MD5 is the view's "
    "hash.")
{
    // The encoding of two changes, computed by hand.
    const unsigned char bytes[] = {0, 0, 0, 2,             //
                                   0, 0, 0, 0, 0, 0, 0, 1, // stamp
                                   0, 0, 0, 7, 0, 1, 2, 3, // by, node
                                   1, 0, 0, 4, 0,          // VIEW_JOIN, weight
                                   0, 0, 0, 0, 0, 0, 0, 2, //
                                   0, 0, 0, 7, 0, 1, 2, 3, //
                                   2, 0, 0, 0, 0};         // VIEW_LEAVE, weight
    const std::string right(bytes, bytes + sizeof bytes);
    ViewTwin view(t), empty(t);

    empty.ExpectMatchesModel("after view_open");
    view.Join(/*by=*/7, /*node=*/0x010203, /*weight=*/1024);
    view.Leave(/*by=*/7, /*node=*/0x010203);
    ExpectBytes(t, view.view.Bytes(), right,
                "the encoding of a join and a leave");
    view.Join(/*by=*/0x01020304, /*node=*/9, /*weight=*/3);
    view.ExpectMatchesModel("after one more join");
    for (const Changes &changes :
         {Changes{}, Changes{{1, 7, 0x010203, VIEW_JOIN, 1024}},
          Changes{{1, 2, 5, VIEW_JOIN, 1},
                  {1, 2, 5, VIEW_JOIN, 2},
                  {1, 2, 5, VIEW_LEAVE, 0},
                  {1, 2, 6, VIEW_JOIN, 1},
                  {1, 3, 5, VIEW_JOIN, 1},
                  {300, 0, 5, VIEW_LEAVE, 0}}}) {
        ViewTwin decoded(t, changes);

        decoded.ExpectMatchesModel("after decoding");
        decoded.Join(/*by=*/4, /*node=*/77, /*weight=*/1);
        decoded.ExpectMatchesModel("after one more join");
    }
}

int DecodeView(Trial &t, const std::string &bytes)
{
    std::optional<StudentView> view;

    return StudentView::Decode(t, bytes, &view);
}

// A faulty or malicious peer could send any of these encodings.
GRADED_TEST(ViewEncoding, RejectsCorruptInput,
            "view_decode rejects any input that view_encode could not have "
            "produced.")
{
    const Change join = {5, 2, 7, VIEW_JOIN, 3},
                 leave = {6, 2, 7, VIEW_LEAVE, 0};
    const std::string good = ViewBytesOf({join, leave});
    const auto counting = [&](uint64_t count) {
        return BigEndian(count, 4) + good.substr(4);
    };
    // Replaces the first change.
    const auto with = [&](uint64_t stamp, uint32_t kind, uint32_t weight) {
        return ViewBytesOf({{stamp, 2, 7, kind, weight}, leave});
    };
    // Replaces the second change, to test the ordering rules.
    const auto followed = [&](const Change &change) {
        return ViewBytesOf({join, change});
    };

    t.ExpectCode(DYN_OK, DecodeView(t, good),
                 "view_decode with a valid encoding");
    ExpectCorruptionRejected(
        t, good,
        {{"with a count of 1 but 2 changes", counting(1)},
         {"with a count of 3 but 2 changes", counting(3)},
         {"with a count of 2^31 + 2 but 2 changes", counting(0x80000002)},
         {"with a count of 2^32 - 1 but no changes", BigEndian(UINT32_MAX, 4)},
         {"with a stamp of 0", with(/*stamp=*/0, VIEW_JOIN, /*weight=*/3)},
         {"with a change of kind 0",
          with(/*stamp=*/5, /*kind=*/0, /*weight=*/0)},
         {"with a change of kind 3",
          with(/*stamp=*/5, /*kind=*/3, /*weight=*/1)},
         {"with a join of weight 0",
          with(/*stamp=*/5, VIEW_JOIN, /*weight=*/0)},
         {"with a join of weight 1025",
          with(/*stamp=*/5, VIEW_JOIN, /*weight=*/1025)},
         {"with a leave of weight 1",
          with(/*stamp=*/5, VIEW_LEAVE, /*weight=*/1)},
         {"with a duplicate change", followed(join)},
         {"with a third change that sorts between the first two",
          ViewBytesOf({join, leave, {5, 3, 7, VIEW_JOIN, 3}})},
         {"with a last change of weight 0", followed({6, 2, 8, VIEW_JOIN, 0})},
         {"with descending stamps", followed({4, 3, 8, VIEW_LEAVE, 0})},
         {"with equal stamps and descending `by` fields",
          followed({5, 1, 8, VIEW_JOIN, 4})},
         {"with equal stamps and `by` fields but descending nodes",
          followed({5, 2, 6, VIEW_LEAVE, 0})},
         {"with two changes that differ only in weight and are in descending "
          "order",
          followed({5, 2, 7, VIEW_JOIN, 2})},
         {"with a leave before a join that has the same stamp, `by` and node",
          ViewBytesOf({{6, 2, 7, VIEW_LEAVE, 0}, {6, 2, 7, VIEW_JOIN, 3}})}},
        DecodeView);
    ExpectCorruptionRejected(t, ViewBytesOf({}), {}, DecodeView);
}

GRADED_TEST(ViewEncoding, ReportsRequiredCapacity,
            "view_encode reports the required length, and writes nothing if "
            "the buffer is too small.")
{
    ViewTwin view(t);

    for (node_id node = 5; node < 8; node++) {
        const std::string right = view.model.Bytes();

        ExpectCapacityChecked(
            t, "view_encode", right.size(),
            [&](uint64_t capacity) { return view.view.Encode(capacity); },
            right);
        view.Join(/*by=*/1, node, /*weight=*/1);
    }
}

GRADED_TEST(BadInput, ViewRejectsInvalidArguments,
            "NULL pointers, out-of-range weights and invalid ring "
            "configurations are rejected with DYN_EINVAL and leave the view "
            "unchanged.")
{
    ViewTwin view(t);
    SeenRing none;

    view.Join(/*by=*/1, /*node=*/5, /*weight=*/0);
    view.Join(/*by=*/1, /*node=*/5, RING_WEIGHT_MAX + 1);
    view.Join(/*by=*/1, /*node=*/5, UINT32_MAX);
    view.ExpectChanges("after three rejected calls");
    view.Join(/*by=*/1, /*node=*/5, RING_WEIGHT_MAX);
    view.Merge(view);
    for (const ring_config &config :
         {ring_config{RING_PARTITIONS, 1, 0, 1},
          ring_config{RING_TOKENS, 0, 1, 1},
          ring_config{static_cast<ring_strategy>(4), 1, 1, 1}})
        t.ExpectCode(DYN_EINVAL, view.view.Ring(config, &none), "view_ring");
    view.ExpectChanges("at the end");
    ExpectViewNullsRefused(t);
}

} // namespace
} // namespace judge
