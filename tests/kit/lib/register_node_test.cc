// register_node_test.cc: tests how events reach a register's handlers.
#include "kit/lib/fixture.h"

extern "C" {
#include "lib/register_node.h"
}

namespace
{

std::string handled; // the names of the handlers that have run
int open_result;

const register_rules kRules = {"register", nullptr, nullptr, nullptr};

} // namespace

class RegisterNode : public LibraryTest
{
  protected:
    RegisterNode()
    {
        handled.clear();
        open_result = DYN_OK;
    }
    ~RegisterNode() override
    {
        register_close(node_);
    }
    int Open()
    {
        return register_program.open(&node_, &config_, env_);
    }
    void Get(const std::string &key)
    {
        request get = {};

        get.kind = REQUEST_GET;
        get.key = Slice(key);
        register_on_request(node_, env_, 1, &get);
    }

    node *node_ = nullptr;
};

const struct register_protocol register_protocol = {
    &kRules,
    sizeof(int),
    [](node *, env *) { return open_result; },
    [](node *self, env *env, request_id, const request *get) {
        pending *op = pending_open(self->pending, env, get->key);

        handled += "request ";
        pending_set_retry(op, env, 1);
        pending_set_deadline(op, env, 2);
    },
    [](node *, env *, node_id, const message *) {},
    [](node *, env *, pending *) { handled += "retry "; },
    [](node *, env *env, pending *op) {
        handled += "deadline ";
        pending_close(op, env);
    },
    [](node *) { handled += "close "; },
};

TEST_F(RegisterNode, PassesOnlyTheTimersOfOpenOperations)
{
    ASSERT_EQ(Open(), DYN_OK);
    const size_t before = LiveBlocks();
    Get("tea");
    for (int round = 0; round < 2; round++)
        for (const effect &timer : Recorded(EFFECT_TIMER))
            register_on_timer(node_, env_, timer.id, timer.timer_kind,
                              timer.arg);
    EXPECT_EQ(handled, "request retry deadline ");
    EXPECT_EQ(LiveBlocks(), before);
}

TEST_F(RegisterNode, RejectsInvalidKeys)
{
    ASSERT_EQ(Open(), DYN_OK);
    Get("");
    Get(std::string(KEY_SIZE_MAX + 1, 'k'));
    EXPECT_EQ(handled, "");
    EXPECT_EQ(Recorded(EFFECT_REPLY).size(), 2u);
}

TEST_F(RegisterNode, CleansUpIfTheProtocolFailsToOpen)
{
    open_result = DYN_ECORRUPT;
    EXPECT_EQ(Open(), DYN_ECORRUPT);
    EXPECT_EQ(handled, "close ");
}

TEST_F(RegisterNode, HandlesAllocationFailures)
{
    FailEachAllocation([&] { return Open(); });
}
