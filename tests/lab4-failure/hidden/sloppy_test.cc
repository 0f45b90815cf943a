// sloppy_test.cc: hidden graded tests for sloppy quorums.
#include "lab4-failure/sloppy_model.h"

namespace judge
{
namespace
{

// ---- Part B ----

GRADED_PROPERTY(SloppyTargets, HandlesLongPreferenceLists, /*cases=*/3,
                "The targets are the first healthy nodes of the preference "
                "list, however long the list is.")
{
    const size_t count = 700;
    std::vector<node_id> list;
    std::vector<bool> suspected;

    for (size_t i = 0; i < count; i++) {
        list.push_back(static_cast<node_id>(4000000000u - i));
        suspected.push_back(i % 3 != t.Choose(3) || (i > 2 && i < 600));
    }
    ExpectTargets(t, list, suspected, t.Between(1, 9));
}

} // namespace
} // namespace judge
