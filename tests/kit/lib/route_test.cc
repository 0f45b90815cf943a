// route_test.cc: tests the mapping of peers to changing targets.
#include "kit/lib/fixture.h"

extern "C" {
#include "lib/route.h"
}

// The peers are nodes 1, 2 and 3, and node 4 has become the fallback for 2.
class Routes : public LibraryTest
{
  protected:
    Routes()
    {
        const target peers[] = {{1, 1}, {2, 2}, {3, 3}};
        const target targets[] = {{1, 1}, {4, 2}, {3, 3}};
        pending op = {};

        op.key = Slice("key");
        route_ = route_open(&around_, &op, peers, 3);
        route_->request = MESSAGE_ASK_VERSIONS;
        route_retarget(route_, targets);
    }

    ~Routes() override
    {
        route_close(route_);
    }

    // Returns the peer that a reply from `node` counts for, or 0.
    node_id AliasOf(node_id node)
    {
        contact *found = route_contact(route_, node);

        return route_bind(route_, found) ? found->alias : 0;
    }

    surroundings around_ = {};
    route *route_;
};

TEST_F(Routes, ContactNewTargets)
{
    route_send_to_others(route_, env_);
    ASSERT_EQ(Recorded(EFFECT_SEND).size(), 1u);
    EXPECT_EQ(Recorded(EFFECT_SEND)[0].to, 4u);
}

TEST_F(Routes, GiveEachNodeOneDistinctVote)
{
    EXPECT_EQ(AliasOf(4), 2u);
    EXPECT_EQ(AliasOf(1), 1u);
    EXPECT_EQ(AliasOf(2), 3u);
    EXPECT_EQ(AliasOf(4), 2u);
    EXPECT_EQ(AliasOf(3), 0u);
}
