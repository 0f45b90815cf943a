#include "shop/shop_instance.h"

#include "judge/api/graded_test.h"
#include "simulator/owned_message.h"
#include "simulator/requests.h"
#include "simulator/trace_log.h"

extern "C" {
#include "wire/shop_wire.h"
#include "wire/wire.h"
}

#include <cstring>
#include <numeric>
#include <unordered_map>

namespace judge
{
namespace
{

[[noreturn]] void RejectShop(const std::string &expected,
                             const std::string &seen)
{
    throw Violation{ViolationKind::Expectation, expected, seen};
}

template <typename Struct>
std::string RawBytes(const Struct &value)
{
    return std::string(reinterpret_cast<const char *>(&value), sizeof value);
}

void CopyName(const std::string &name, char (&to)[SHOP_NAME_MAX])
{
    name.copy(to, SHOP_NAME_MAX - 1);
}

void CheckSetting(const char *name, uint32_t value, uint32_t min, uint32_t max)
{
    if (value < min || value > max)
        RejectShop("shop_configure chooses settings in the ranges of shop.h",
                   Format("{} is {}; set it to a number from {} to {}", name,
                          value, min, max));
}

void CheckSettings(const shop_settings &settings)
{
    CheckSetting("n", settings.n, 1, 5);
    CheckSetting("r", settings.r, 1, settings.n);
    CheckSetting("w", settings.w, 1, settings.n);
    CheckSetting("sloppy", settings.sloppy, 0, 1);
    CheckSetting("retry_ms", settings.retry_ms, 5, 1000);
    CheckSetting("give_up_ms", settings.give_up_ms, 50, 2000);
    CheckSetting("handoff_ms", settings.handoff_ms, 50, 2000);
    CheckSetting("strategy", settings.strategy, RING_TOKENS, RING_PARTITIONS);
    if (settings.sync_ms != 0)
        CheckSetting("sync_ms", settings.sync_ms, 200, 20000);
}

uint32_t KeyNamed(std::string_view name)
{
    static const auto keys = [] {
        std::unordered_map<std::string, uint32_t> all;

        for (uint32_t key = 0; key < SHOP_PARTITIONS; key++)
            all[ShopKeyName(key)] = key;
        return all;
    }();
    const auto found = keys.find(std::string(name));

    if (found == keys.end())
        RejectShop("the shop uses only the keys of its requests",
                   "it made a call with the key " + Quoted(std::string(name)));
    return found->second;
}

// `earlier` has the calls that the same handler has already made.
ShopActions::Call DecodeRead(node_id node, const message &read,
                             const std::vector<ShopActions::Call> &earlier)
{
    ShopActions::Call call = {
        node, read.operation, false, KeyNamed(View(read.key)), "", ""};

    if (!earlier.empty() && earlier.back().tag == call.tag &&
        earlier.back().key == call.key)
        call.read = earlier.back().read;
    if (call.read == nullptr)
        call.read = std::make_shared<DirectRead>();
    return call;
}

ShopActions::Call DecodeCall(const effect &send,
                             const std::vector<ShopActions::Call> &earlier)
{
    constexpr size_t kMaxCallBytes = 32 * 1024;
    message envelope;
    request call;
    const bool is_message = message_decode(&envelope, send.bytes) == DYN_OK;

    if (send.to < 1 || send.to > SHOP_NODES)
        RejectShop(Format("calls go to the nodes 1 to {}", SHOP_NODES),
                   Format("the shop made a call to node {}", send.to));
    if (is_message && envelope.kind == MESSAGE_ASK_VERSIONS)
        return DecodeRead(send.to, envelope, earlier);
    if (!is_message || envelope.kind != MESSAGE_SYNC ||
        request_decode(&call, envelope.payload) != DYN_OK ||
        (call.kind != REQUEST_GET && call.kind != REQUEST_PUT))
        RejectShop("the shop contacts the store with the functions of shop.h",
                   "it sent a message that is not a valid get or put");
    if (call.value.size + call.context.size > kMaxCallBytes)
        RejectShop("a put has at most 32 KB",
                   Format("the shop made a put of {} bytes",
                          call.value.size + call.context.size));
    return {send.to,
            envelope.operation,
            call.kind == REQUEST_PUT,
            KeyNamed(View(call.key)),
            std::string(View(call.value)),
            std::string(View(call.context))};
}

// Throws if `function` of the student's `file` has returned an error.
void CheckCode(int code, const std::string &function, const std::string &file)
{
    Violation violation = {ViolationKind::Expectation,
                           function + " returns DYN_OK (0)",
                           "it returned " + CodeName(code)};

    if (code == DYN_ETODO)
        violation.unimplemented =
            file.empty() ? Unimplemented{} : Unimplemented{function, file};
    if (code != DYN_OK)
        throw violation;
}

} // namespace

ShopInstance::ShopInstance(uint64_t random_seed) : host_(MakeIsolatedNode())
{
    NodeSetup setup;
    Effects effects;

    setup.program = SHOP_WIRE_PROGRAM;
    // With --peers, --host contains the store and --peers the shop.
    setup.is_peer = true;
    host_->Open(setup, 0, random_seed, {}, &effects);
    for (size_t i = 0; i < effects.count; i++)
        if (effects.list[i].bytes.size == sizeof settings_)
            std::memcpy(&settings_, effects.list[i].bytes.data,
                        sizeof settings_);
    CheckSettings(settings_);
}

ShopActions ShopInstance::OnView(uint64_t now_us, const Placement &placement,
                                 uint32_t n, uint32_t members)
{
    shop_wire_view view = {members, members, n, {}, {}};
    OwnedMessage message;
    int decoded = DYN_OK;

    std::iota(view.nodes, view.nodes + members, 1);
    node_id *next = view.replicas;

    for (uint32_t key = 0; key < SHOP_PARTITIONS; key++)
        for (const node_id owner : placement.Owners(ShopKeyName(key), view.n))
            *next++ = owner;
    message.kind = MESSAGE_VIEW;
    message.view = RawBytes(view);
    return Decode(host_->Message(now_us / kUsPerMs, 0, Slice(BytesOf(message)),
                                 &decoded));
}

ShopActions ShopInstance::OnRequest(uint64_t now_us, size_t index,
                                    const CustomerRequest &customer)
{
    shop_request sent;
    request put = {};

    std::memset(&sent, 0, sizeof sent); // includes the padding
    sent.id = SHOP_WIRE_FIRST_REQUEST + index;
    sent.action = customer.action;
    for (const uint32_t key : customer.keys) {
        CopyName(ShopKeyName(key), sent.keys[sent.key_count].name);
        sent.keys[sent.key_count++].partition = key;
    }
    CopyName(customer.item, sent.item);
    const std::string value = RawBytes(sent);

    put.kind = REQUEST_PUT;
    put.key = Slice("request");
    put.value = Slice(value);
    return Decode(
        host_->Request(now_us / kUsPerMs, sent.id, Slice(RequestBytes(put))));
}

ShopActions ShopInstance::OnResult(uint64_t now_us, const CallResult &result)
{
    shop_wire_call call = {result.sent_us / kUsPerMs, {}, result.is_put};
    std::vector<slice> values;
    OwnedMessage message;
    int decoded = DYN_OK;

    CopyName(ShopKeyName(result.key), call.key);
    for (const std::string &value : result.values)
        values.push_back(Slice(value));
    const reply found = {result.code, values.data(), values.size(),
                         Slice(result.context)};
    std::vector<uint8_t> encoded(reply_encode(&found, nullptr, 0));

    reply_encode(&found, encoded.data(), encoded.size());
    message.kind = MESSAGE_SYNC;
    message.operation = result.tag;
    message.payload = RawBytes(call).append(encoded.begin(), encoded.end());
    return Decode(host_->Message(now_us / kUsPerMs, result.node,
                                 Slice(BytesOf(message)), &decoded));
}

ShopActions ShopInstance::OnTimer(uint64_t now_us,
                                  const ShopActions::Timer &timer)
{
    return Decode(
        host_->Timer(now_us / kUsPerMs, timer.id, timer.kind, timer.arg));
}

void ShopInstance::Close()
{
    host_->Close();
}

ShopActions ShopInstance::Decode(const Effects &effects)
{
    ShopActions actions;
    reply decoded;

    actions.notes = PrintedNotes(host_->TakePrinted());
    for (size_t i = 0; i < effects.count; i++) {
        const effect &each = effects.list[i];

        if (each.kind == EFFECT_SEND)
            actions.calls.push_back(DecodeCall(each, actions.calls));
        else if (each.kind == EFFECT_TIMER)
            actions.timers.push_back(
                {each.id, each.after_ms, each.timer_kind, each.arg});
        else if (each.kind == EFFECT_CANCEL)
            actions.cancelled.push_back(each.id);
        else if (each.kind == EFFECT_NOTE)
            actions.notes.emplace_back(View(each.bytes));
        if (each.kind != EFFECT_REPLY)
            continue;
        if (reply_decode(&decoded, values_.data(), each.bytes) != DYN_OK)
            RejectShop("every reply is well formed",
                       "the shop sent a reply that cannot be decoded");
        if (each.id == SHOP_WIRE_OPEN) {
            CheckCode(decoded.code, "shop_open", "shop.c");
        } else if (each.id == SHOP_WIRE_CART_ERROR) {
            CheckCode(decoded.code, "cart_encode", "cart.c");
        } else if (decoded.code == DYN_ETODO) {
            CheckCode(decoded.code, "every function that the shop calls", "");
        } else {
            actions.replies.push_back(
                {each.id - SHOP_WIRE_FIRST_REQUEST, decoded.code, {}});
            for (size_t k = 0; k < decoded.count; k++)
                actions.replies.back().carts.emplace_back(
                    View(decoded.values[k]));
        }
    }
    return actions;
}

} // namespace judge
