// view_test.cc: hidden graded tests for view.h.
#include "judge/api/contract_checks.h"
#include "lab4-failure/student_detector.h"
#include "lab4-failure/view_model.h"

#include <algorithm>

namespace judge
{
namespace
{

// ---- Part F ----

GRADED_TEST(View, HoldsThousandsOfChanges,
            "A view supports any number of joins, leaves and members.")
{
    ViewTwin one(t), two(t);
    const uint32_t all = 2000;

    for (uint32_t i = 0; i < all; i++) {
        ViewTwin &view = i % 2 == 0 ? one : two;
        // Spread the IDs over all 32 bits.
        const node_id node = i * 2654435761u;

        t.ExpectCode(DYN_OK, view.view.Join(i % 2, node, 1 + i % 3),
                     "view_join");
        (void)view.model.Join(i % 2, node, 1 + i % 3);
        if (i % 5 == 0) {
            t.ExpectCode(DYN_OK, view.view.Leave(i % 2, node), "view_leave");
            (void)view.model.Leave(i % 2, node);
        }
    }
    one.Merge(two);
    one.ExpectMatchesModel(Format("after {} joins", all));
    ViewTwin again(t, one.model.All());
    again.ExpectMatchesModel("after decoding");
    two.Merge(again);
    two.ExpectMatchesModel("after a merge");
}

GRADED_PROPERTY(
    ViewEncoding, HandlesFuzzedInput, /*cases=*/200,
    "view_decode accepts exactly the encodings that view_encode can produce.")
{
    ViewModel model;
    std::optional<StudentView> view;

    const uint64_t members = t.Choose(5);
    for (node_id node = 0; node < members; node++) {
        (void)model.Join(/*by=*/1, node, /*weight=*/1);
        if (node % 2 == 1)
            (void)model.Leave(/*by=*/2, node);
    }
    const std::string bytes =
        MutateEncoding(t, model.Bytes(), /*head=*/4, /*each=*/21);
    const std::optional<ViewModel> right = ViewModel::Read(bytes);
    t.ExpectCode(right ? DYN_OK : DYN_ECORRUPT,
                 StudentView::Decode(t, bytes, &view), "view_decode");
    if (right)
        ExpectBytes(t, view->Bytes(), bytes,
                    "view_encode reproduces the decoded input");
}

GRADED_TEST(View, HandlesMaximumTimestampsAndIds,
            "A view supports any node ID, and stamps up to 2^64 - 1. A "
            "change after the highest possible stamp is rejected.")
{
    const uint64_t last = UINT64_MAX;
    const node_id high = UINT32_MAX;
    ViewTwin view(t, {{1ull << 32, 0, 0, VIEW_JOIN, 1},
                      {(1ull << 63) + 5, 1u << 31, high, VIEW_JOIN, 1024},
                      {last - 1, high, 1, VIEW_JOIN, 2},
                      {last - 1, high, high - 2, VIEW_JOIN, 2}});
    ViewTwin other(t, {{5, high, high, VIEW_JOIN, 1},
                       {1ull << 33, 7, high, VIEW_LEAVE, 0},
                       {last - 1, 1, high - 1, VIEW_JOIN, 3}});

    view.ExpectMatchesModel("after decoding");
    other.Merge(view);
    other.ExpectMatchesModel("after a merge");
    other.Join(high, /*node=*/12, /*weight=*/1);
    other.ExpectMatchesModel("after a change with the highest possible stamp");
    view.Merge(other);
    for (ViewTwin *each : {&view, &other}) {
        each->Join(/*by=*/1, /*node=*/13, /*weight=*/1);
        each->Leave(/*by=*/1, high);
        each->ExpectMatchesModel("after further changes were rejected");
    }
    view.ExpectRing({RING_PARTITIONS, 0, 4096, 1});
    view.ExpectRing({RING_TOKENS, 2, 0, UINT64_MAX});
}

} // namespace
} // namespace judge
