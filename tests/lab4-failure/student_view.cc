#include "lab4-failure/student_view.h"

#include "judge/api/common_checks.h"
#include "judge/api/ring_strategy.h"
#include "judge/calls/host_reply.h"
#include "judge/support/bytes.h"
#include "lab4-failure/student_detector.h"

#include <algorithm>
#include <nlohmann/json.hpp>

namespace judge
{

using nlohmann::json;

namespace
{

json ConfigOf(const ring_config &config)
{
    return json::array(
        {StrategyOf(config), config.tokens, config.partitions, config.seed});
}

std::string ShowConfig(const ring_config &config)
{
    std::string text = Format("strategy {}", StrategyOf(config));

    if (StrategyOf(config) != RING_PARTITIONS)
        text += Format(", T {}", config.tokens);
    if (StrategyOf(config) != RING_TOKENS)
        text += Format(", Q {}", config.partitions);
    return Format("{}, seed {}", text, config.seed);
}

// Parses the host's reply, which has the form [code, created, members, places,
// encoding].
int AnswerRing(Trial &t, const json &answer, const std::string &function,
               SeenRing *placement)
{
    const int code = AnswerCode(answer, 0);
    const bool created = AnswerBool(answer, 1);
    SeenRing seen = {AnswerNodes(answer, 2), AnswerNodes(answer, 3),
                     AnswerText(answer, 4)};

    t.Host().Answered(code == DYN_OK ? "a ring with " + ShowNodes(seen.members)
                                     : CodeText(code));
    t.Expect(created == (code == DYN_OK),
             function + " sets *ring if and only if it succeeds",
             CodeText(code) +
                 (created ? ", and *ring is set" : ", and *ring is not set"));
    if (code == DYN_OK)
        *placement = seen;
    return code;
}

// Formats an encoded view for the failure report: as a list of changes if it is
// well formed, and as raw bytes otherwise.
std::string ShowEncoding(const std::string &bytes)
{
    const size_t head = 4, each = 21;
    Changes changes;
    const auto number = [&](size_t at, size_t size) {
        return FromBigEndian(std::string_view(bytes).substr(at, size));
    };

    if (bytes.size() < head || (bytes.size() - head) % each != 0 ||
        number(0, head) != (bytes.size() - head) / each)
        return ShowBytes(bytes);
    for (size_t at = head; at < bytes.size(); at += each) {
        changes.push_back({number(at, 8),
                           static_cast<node_id>(number(at + 8, 4)),
                           static_cast<node_id>(number(at + 12, 4)),
                           static_cast<uint32_t>(number(at + 16, 1)),
                           static_cast<uint32_t>(number(at + 17, 4))});
    }
    return Format("{} bytes {}", bytes.size(), Show(changes));
}

} // namespace

std::string Show(const Change &change)
{
    const std::string head =
        Format("{} by {}: {}", change.stamp, change.by, change.node);
    const std::string weight = Format(", weight {}", change.weight);

    if (change.kind == VIEW_JOIN)
        return head + " joins" + weight;
    if (change.kind == VIEW_LEAVE)
        return head + " leaves" + (change.weight != 0 ? weight : "");
    return Format("{}, kind {}{}", head, change.kind, weight);
}

std::string Show(const Changes &changes)
{
    // Long views usually differ in their newest changes, so show those.
    constexpr size_t kMaxChanges = 24, kFirst = 2, kLast = 4;
    std::string text;

    for (size_t i = 0; i < changes.size(); i++) {
        if (i == kFirst && changes.size() > kMaxChanges) {
            i = changes.size() - kLast;
            text += Format("; ({} more)", i - kFirst);
        }
        text += (i > 0 ? "; " : "") + Show(changes[i]);
    }
    return changes.empty() ? "no changes" : "[" + text + "]";
}

StudentView::StudentView(Trial &t) : StudentView(t, Unopened{})
{
    CreateOrFail("view_open({})", {*this});
}

int StudentView::Open(Trial &t)
{
    StudentView proxy(t, Unopened{});

    return proxy.Make("view_open({})", {proxy});
}

int StudentView::Decode(Trial &t, const std::string &bytes,
                        std::optional<StudentView> *view)
{
    StudentView proxy(t, Unopened{});
    const int code = proxy.Make("view_decode({}, {})",
                                {proxy, {ShowEncoding(bytes), Binary(bytes)}});

    if (code == DYN_OK)
        view->emplace(proxy);
    return code;
}

int StudentView::Join(node_id by, node_id node, uint32_t weight)
{
    return Code("view_join({}, by {}, node {}, weight {})",
                {*this, by, node, weight});
}

int StudentView::Leave(node_id by, node_id node)
{
    return Code("view_leave({}, by {}, node {})", {*this, by, node});
}

int StudentView::Merge(const StudentView &from)
{
    return Code("view_merge({}, {})", {*this, from});
}

uint64_t StudentView::ListChanges(uint64_t capacity, Changes *changes) const
{
    const json &answer =
        Call("view_changes({}, capacity {})", {*this, capacity});
    const uint64_t count = AnswerUint(answer, 0);
    const json &numbers = AnswerArray(answer, 1);
    const auto word = [&](size_t at) {
        const uint64_t number = AnswerUint(numbers, at);

        t_->Expect(number <= UINT32_MAX, "a 32-bit value",
                   std::to_string(number));
        return static_cast<uint32_t>(number);
    };

    changes->clear();
    for (size_t i = 0; i + 4 < numbers.size(); i += 5)
        changes->push_back({AnswerUint(numbers, i), word(i + 1), word(i + 2),
                            word(i + 3), word(i + 4)});
    t_->Host().Answered(std::to_string(count) +
                        (capacity > 0 ? ", " + Show(*changes) : ""));
    return count;
}

uint64_t StudentView::ListMembers(uint64_t capacity,
                                  std::vector<node_id> *nodes) const
{
    const json &answer =
        Call("view_members({}, capacity {})", {*this, capacity});
    const uint64_t count = AnswerUint(answer, 0);

    *nodes = AnswerNodes(answer, 1);
    t_->Host().Answered(std::to_string(count) +
                        (capacity > 0 ? ", " + ShowNodes(*nodes) : ""));
    return count;
}

// Uses a slightly larger array than necessary, so that the report can show a
// few surplus changes. If even that array is too small, only the count is
// reported.
Changes StudentView::AllChanges(size_t count) const
{
    Changes changes;
    const uint64_t seen = ListChanges(count + 4, &changes);

    t_->Expect(seen <= count + 4, Format("{} changes", count),
               std::to_string(seen));
    return changes;
}

std::vector<node_id> StudentView::AllMembers(size_t count) const
{
    std::vector<node_id> nodes;
    const uint64_t seen = ListMembers(count + 4, &nodes);

    t_->Expect(seen <= count + 4, Format("{} members", count),
               std::to_string(seen));
    std::ranges::sort(nodes);
    return nodes;
}

std::string StudentView::Bytes() const
{
    const std::string bytes = StudentObject::Bytes();

    t_->Host().Answered(ShowEncoding(bytes));
    return bytes;
}

int StudentView::Hash(std::string *hash) const
{
    const json &answer = Call("view_hash({})", {*this, kNotNull});
    const int code = AnswerCode(answer, 0);
    const std::string seen = AnswerText(answer, 1);

    t_->Host().Answered(code == DYN_OK ? ShowBytes(seen) : CodeText(code));
    ExpectUntouched(*t_, code, AnswerBool(answer, 2), "view_hash");
    if (code == DYN_OK)
        *hash = seen;
    return code;
}

int StudentView::Ring(const ring_config &config, SeenRing *placement,
                      uint64_t *allocations) const
{
    json arguments = json::array({handle_, 0});

    for (const json &number : ConfigOf(config))
        arguments.push_back(number);
    const json answer =
        t_->Host().Call(Format("view_ring({}, {})", Name(), ShowConfig(config)),
                        "view_ring", arguments);

    if (allocations != nullptr)
        *allocations = AnswerUint(answer, 5);
    return AnswerRing(*t_, answer, "view_ring", placement);
}

SeenRing RingOf(Trial &t, const ring_config &config, const Changes &changes)
{
    json arguments = ConfigOf(config), fields = json::array();
    std::string text;
    SeenRing placement;

    for (const Change &change : changes) {
        const std::string node = std::to_string(change.node);

        for (const uint32_t number : {change.kind, change.node, change.weight})
            fields.push_back(number);
        text += change.kind == VIEW_JOIN
                    ? Format(", ring_join({}, weight {})", node, change.weight)
                    : ", ring_leave(" + node + ")";
    }
    arguments.push_back(fields);
    t.ExpectCode(DYN_OK,
                 AnswerRing(t,
                            t.Host().Call("for comparison: ring_open(" +
                                              ShowConfig(config) + ")" + text,
                                          "ring_told", arguments, "ring_open"),
                            "ring_open", &placement),
                 "ring_open (in ring.c, not view.c)");
    return placement;
}

void ExpectViewNullsRefused(Trial &t)
{
    const ring_config config = {RING_PARTITIONS, 0, 8, 1};
    StudentView view(t);
    const int v = view.Handle();
    const json ring = ConfigOf(config);

    t.ExpectCode(DYN_OK, view.Join(1, 5, 1), "view_join");
    CloseNull(t, "view");
    ExpectNullsRefused(
        t, {{"view_open(NULL)", {nullptr}},
            {"view_join(NULL, ...)", {nullptr, 1, 6, 1}},
            {"view_leave(NULL, ...)", {nullptr, 1, 5}},
            {"view_merge(NULL, view)", {nullptr, v}},
            {"view_merge(view, NULL)", {v, nullptr}},
            {"view_changes(NULL, changes, 1)", {nullptr, 1}, NullCall::kCount},
            {"view_changes(view, NULL, 1)", {v, nullptr}, NullCall::kCount},
            {"view_members(NULL, members, 1)", {nullptr, 1}, NullCall::kCount},
            {"view_members(view, NULL, 1)", {v, nullptr}, NullCall::kCount},
            {"view_encode(NULL, ...)", {nullptr, 100, 0}},
            {"view_encode(view, NULL, 1, &length)", {v, nullptr, 0}},
            {"view_encode(view, bytes, 100, NULL)", {v, 100, 1}},
            {"view_hash(NULL, &hash)", {nullptr, 0}},
            {"view_hash(view, NULL)", {v, nullptr}},
            {"view_decode(NULL, bytes, 4)", {nullptr, Binary({"\0\0\0\0", 4})}},
            {"view_decode(&view, NULL, 1)", {t.NextHandle(), nullptr}},
            {"view_ring(NULL, &config, &ring)",
             {nullptr, 0, ring[0], ring[1], ring[2], ring[3]}},
            {"view_ring(view, NULL, &ring)",
             {v, 0, nullptr, ring[1], ring[2], ring[3]}},
            {"view_ring(view, &config, NULL)",
             {v, nullptr, ring[0], ring[1], ring[2], ring[3]}}});
}

} // namespace judge
