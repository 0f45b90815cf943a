// direct_node.cc: a NodeHost that runs the node in the current process, for
// fast exploration.
#include "judge/support/violation.h"
#include "simulator/node_host.h"

extern "C" {
#include "env/find_program.h"
#include "simulator/direct_heap.h"
#include "wire/wire.h"
}

#include <cstring>

extern "C" {
extern const struct program *const lab_programs[];
}

namespace judge
{
namespace
{

class DirectNode : public NodeHost
{
  public:
    DirectNode() : heap_(direct_heap_open())
    {
        if (heap_ == nullptr)
            throw std::bad_alloc();
    }
    ~DirectNode() override
    {
        if (env_ != nullptr)
            env_close(env_);
        if (store_ != nullptr)
            store_->engine->close(store_);
        direct_heap_close(heap_);
    }

    int Open(const NodeSetup &setup, uint64_t now_ms, uint64_t random_seed,
             const Entries &store, Effects *effects) override
    {
        config config = {};

        program_ = find_program(lab_programs, Slice(setup.program));
        if (program_ == nullptr)
            throw std::runtime_error("unknown program " + setup.program);
        store_ = store_memory();
        env_ = store_ != nullptr ? env_open(store_, random_seed) : nullptr;
        if (env_ == nullptr)
            throw std::bad_alloc();
        for (const auto &[key, value] : store)
            store_->engine->put(store_, Slice(key), Slice(value));
        store_->engine->sync(store_);
        config.self = setup.self;
        config.members = setup.members.data();
        config.member_count = setup.members.size();
        config.ring = setup.ring;
        weights_ = setup.weights;
        config.weights = weights_.empty() ? nullptr : weights_.data();
#define CONFIG_VALUE(name, least, most, usual, text) config.name = setup.name;
#include "dynamo/config.def"
        config.disk = setup.disk;
        Begin(now_ms);
        const int code = program_->open(&node_, &config, env_);
        *effects = End();
        return code;
    }

    Effects Request(uint64_t now_ms, uint64_t id, slice bytes) override
    {
        struct request decoded;

        if (request_decode(&decoded, bytes) != DYN_OK)
            throw std::runtime_error("cannot decode the request");
        Begin(now_ms);
        program_->on_request(node_, env_, id, &decoded);
        return End();
    }

    Effects Message(uint64_t now_ms, node_id from, slice bytes,
                    int *decoded) override
    {
        struct message message;

        Begin(now_ms);
        *decoded = message_decode(&message, bytes);
        if (*decoded == DYN_OK)
            program_->on_message(node_, env_, from, &message);
        return End();
    }

    Effects Timer(uint64_t now_ms, uint64_t timer, int kind,
                  uint64_t arg) override
    {
        Begin(now_ms);
        program_->on_timer(node_, env_, timer, kind, arg);
        return End();
    }

    void Close() override
    {
        direct_heap_enter(heap_);
        program_->close(node_);
        node_ = nullptr;
        if (direct_heap_held(heap_) > 0)
            throw Violation{ViolationKind::Leak, "",
                            Format("{} blocks had not been freed",
                                   direct_heap_held(heap_))};
    }

  private:
    void Begin(uint64_t now_ms)
    {
        direct_heap_enter(heap_);
        env_begin(env_, now_ms);
    }
    Effects End()
    {
        Effects effects;

        effects.list = env_effects(env_, &effects.count);
        store_->engine->sync(store_);
        if (env_error(env_) != DYN_OK)
            throw Violation{ViolationKind::Memory, "",
                            "out of memory while recording the node's effects"};
        return effects;
    }

    direct_heap *heap_;
    const struct program *program_ = nullptr;
    std::vector<uint32_t> weights_;
    node *node_ = nullptr;
    env *env_ = nullptr;
    store *store_ = nullptr;
};

} // namespace

std::unique_ptr<NodeHost> MakeDirectNode()
{
    return std::make_unique<DirectNode>();
}

} // namespace judge
