// shop_instance.h: one instance of the student's shop, in its own host process.
// wire/shop_wire.h describes the protocol.
#pragma once

#include "consistency/history.h"
#include "judge/api/placement_model.h"
#include "shop/direct_read.h"
#include "shop/sales_day.h"
#include "simulator/node_host.h"

namespace judge
{

// The validated effects of one shop handler.
struct ShopActions {
    struct Call {
        node_id node;
        uint64_t tag;
        bool is_put;
        uint32_t key;
        std::string value, context;
        // Shared by the calls of one direct read, and null for other calls.
        std::shared_ptr<DirectRead> read = nullptr;
    };
    struct Reply {
        size_t request; // an index that may be out of range
        int code;
        std::vector<std::string> carts;
    };
    struct Timer {
        uint64_t id, after_ms;
        int kind;
        uint64_t arg;
    };

    std::vector<Call> calls;
    std::vector<Reply> replies;
    std::vector<Timer> timers;
    std::vector<uint64_t> cancelled; // timer IDs
    std::vector<std::string> notes;
};

// The result of a call, as the shop receives it.
struct CallResult {
    node_id node;
    uint64_t tag, sent_us;
    bool is_put;
    uint32_t key;
    int code;
    std::vector<std::string> values;
    std::string context;
};

// Every method throws a Violation if the shop crashes or breaks a rule.
class ShopInstance
{
  public:
    // Starts the process, and runs shop_configure.
    explicit ShopInstance(uint64_t random_seed);

    const shop_settings &Settings() const
    {
        return settings_;
    }

    // Sends a view in which the nodes 1 .. `members` are members. The first
    // call runs shop_open.
    ShopActions OnView(uint64_t now_us, const Placement &placement, uint32_t n,
                       uint32_t members);
    ShopActions OnRequest(uint64_t now_us, size_t index,
                          const CustomerRequest &request);
    ShopActions OnResult(uint64_t now_us, const CallResult &result);
    ShopActions OnTimer(uint64_t now_us, const ShopActions::Timer &timer);
    // Runs shop_close, and checks for memory leaks.
    void Close();

  private:
    ShopActions Decode(const Effects &effects);

    std::unique_ptr<NodeHost> host_;
    shop_settings settings_ = {};
    std::vector<slice> values_{REPLY_VALUES_MAX};
};

} // namespace judge
