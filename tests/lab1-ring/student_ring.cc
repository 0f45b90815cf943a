#include "lab1-ring/student_ring.h"

#include "judge/api/contract_checks.h"
#include "judge/api/ring_strategy.h"
#include "judge/calls/host_reply.h"
#include "judge/support/bytes.h"
#include "judge/support/show_list.h"
#include "judge/support/show_number.h"

#include <nlohmann/json.hpp>

namespace judge
{
namespace
{

// The stub of a function without error codes returns DYN_ETODO as its result.
template <typename Number>
void FailIfStub(Trial &t, Number result, const std::string &function)
{
    if (result != static_cast<Number>(DYN_ETODO))
        return;
    t.SawUnimplemented({function});
    t.Fail("a result from " + function, "DYN_ETODO");
}

using nlohmann::json;

CallArgument AsArgument(const std::vector<Position> &positions)
{
    json flat = json::array();

    for (const Position &position : positions) {
        flat.push_back(position.hi);
        flat.push_back(position.lo);
    }
    return {ShowList(positions, 40, [](const Position &p) { return Show(p); }),
            flat};
}

// Formats a key or an encoded table as hex digits, such as "d41d8c".
std::string ShowDigits(const std::string &bytes)
{
    const std::string text = HexDigits(bytes.substr(0, 24));

    if (bytes.size() > 24)
        return Format("{}... ({} bytes)", text, bytes.size());
    return text.empty() ? "(no bytes)" : text;
}

json OpenArguments(int handle, const ring_config &config)
{
    return json::array({handle, StrategyOf(config), config.tokens,
                        config.partitions, config.seed});
}

// A reserved handle that is reused for every decode attempt, so that a test can
// try many inputs without running out of handles.
constexpr int kScratchHandle = 63;

// Calls ring_decode with the reserved handle and leaves the ring open.
int DecodeIntoScratch(Trial &t, const std::string &bytes,
                      const std::string &what)
{
    const json &answer = t.Host().Call(
        Format("ring_decode({}: {})", what, ShowDigits(bytes)), "ring_decode",
        json::array({kScratchHandle, Binary(bytes)}));

    return ParseCreateReply(t, answer, "ring_decode", "*ring");
}

} // namespace

std::string Show(const Nodes &nodes)
{
    return ShowList(nodes);
}

std::string Show(const Position &position)
{
    // Omit leading zeros for the small positions that tests choose by hand.
    if (position.hi < 65536 && position.lo < 65536)
        return Format("0x{:x}:0x{:x}", position.hi, position.lo);
    return Format("0x{:016x}:0x{:016x}", position.hi, position.lo);
}

std::string Show(const ring_config &config)
{
    std::string text = Format("strategy {}", StrategyOf(config));

    if (config.strategy != RING_PARTITIONS)
        text += Format(", T {}", config.tokens);
    if (config.strategy != RING_TOKENS)
        text += Format(", Q {}", config.partitions);
    return text + ", seed " + Hex(config.seed);
}

std::string ShowDoubles(const std::vector<double> &numbers)
{
    return ShowList(numbers, 40, ShowNumber);
}

StudentRing::StudentRing(Trial &t, const ring_config &config)
    : StudentObject(t, "ring", "ring"), config_(config)
{
    const std::string text = Format("ring_open({}, {})", Name(), Show(config));
    const json &answer =
        t.Host().Call(text, "ring_open", OpenArguments(handle_, config));

    t.ExpectCode(DYN_OK, RecordCode(t, answer),
                 "ring_open with a valid configuration");
    t.Expect(AnswerBool(answer, 1), "ring_open stores a ring in *ring",
             "DYN_OK, but *ring is still NULL");
    CloseAtEnd();
}

StudentRing::StudentRing(Trial &t, const std::string &bytes)
    : StudentObject(t, "ring", "ring"), config_()
{
    const json &answer = Call("ring_decode({}, {})",
                              {*this, {ShowDigits(bytes), Binary(bytes)}});

    t.ExpectCode(DYN_OK, RecordCode(t, answer),
                 "ring_decode of the output of ring_encode");
    t.Expect(AnswerBool(answer, 1), "ring_decode stores a ring in *ring",
             "DYN_OK, but *ring is still NULL");
    Decoded(bytes);
}

StudentRing::StudentRing(Trial &t, const std::string &bytes, int handle)
    : StudentObject(t, "ring", "ring", handle), config_()
{
    Decoded(bytes);
}

int StudentRing::Decode(Trial &t, const std::string &bytes,
                        std::optional<StudentRing> *ring)
{
    const int code = DecodeIntoScratch(t, bytes, "valid input");

    if (code == DYN_OK)
        *ring = StudentRing(t, bytes, kScratchHandle);
    return code;
}

void StudentRing::Decoded(const std::string &bytes)
{
    config_.strategy = RING_PARTITIONS;
    config_.partitions =
        static_cast<uint32_t>(FromBigEndian(bytes.substr(4, 4)));
    config_.seed = FromBigEndian(bytes.substr(8, 8));
    CloseAtEnd();
}

int StudentRing::Join(node_id node, uint32_t weight)
{
    return Code("ring_join({}, node {}, weight {})", {*this, node, weight});
}

int StudentRing::JoinAt(node_id node, const std::vector<Position> &tokens)
{
    return JoinAt(node, tokens, tokens.size());
}

int StudentRing::JoinAt(node_id node, const std::vector<Position> &tokens,
                        uint64_t count)
{
    return Code("ring_join_at({}, node {}, tokens at {}, {})",
                {*this, node, AsArgument(tokens), count});
}

int StudentRing::Leave(node_id node)
{
    return Code("ring_leave({}, node {})", {*this, node});
}

uint64_t StudentRing::MemberCount(size_t capacity, Nodes *nodes)
{
    const json &answer =
        Call("ring_members({}, capacity {})", {*this, capacity});
    const uint64_t count = AnswerUint(answer, 0);

    *nodes = AnswerNodes(answer, 1);
    t_->Host().Answered(Format("{}, {}", count, Show(*nodes)));
    return count;
}

void StudentRing::ExpectMembers(const Nodes &expected)
{
    const Nodes seen = Members();

    t_->Expect(seen == expected, "members " + Show(expected), Show(seen));
}

Nodes StudentRing::Members()
{
    Nodes nodes;
    const uint64_t count = MemberCount(256, &nodes);

    t_->Expect(count == nodes.size(), "at most 256 members",
               Format("{} members", count));
    return nodes;
}

// Checks that a successful call stored its result.
void StudentRing::CheckStored(int code, bool untouched,
                              const std::string &function)
{
    if (code == DYN_OK)
        t_->Expect(!untouched, "a call that succeeds stores its result",
                   function + " returned DYN_OK but did not store its result");
}

int StudentRing::Lookup(Position at, node_id *node)
{
    const json &answer =
        t_->Host().Call(Format("ring_lookup({}, {})", Name(), Show(at)),
                        "ring_lookup", json::array({handle_, at.hi, at.lo}));
    const int code = AnswerCode(answer, 0);

    *node = static_cast<node_id>(AnswerUint(answer, 1));
    t_->Host().Answered(code == DYN_OK ? Format("node {}", *node)
                                       : CodeText(code));
    CheckStored(code, AnswerBool(answer, 2), "ring_lookup");
    return code;
}

node_id StudentRing::Lookup(Position at)
{
    node_id node;

    t_->ExpectCode(DYN_OK, Lookup(at, &node), "ring_lookup");
    return node;
}

Nodes StudentRing::Lookups(const std::vector<Position> &at)
{
    std::vector<std::string> texts;
    std::vector<json> arguments;
    Nodes nodes;

    for (const Position &position : at) {
        texts.push_back(Format("ring_lookup({}, {})", Name(), Show(position)));
        arguments.push_back(json::array({handle_, position.hi, position.lo}));
    }
    const std::vector<json> answers =
        t_->Host().CallAll(texts, "ring_lookup", arguments);
    for (size_t i = 0; i < answers.size(); i++) {
        const int code = AnswerCode(answers[i], 0);
        const size_t later = answers.size() - 1 - i;

        nodes.push_back(static_cast<node_id>(AnswerUint(answers[i], 1)));
        t_->Host().RecordEarlierResult(later, code == DYN_OK
                                                  ? Format("node {}", nodes[i])
                                                  : CodeText(code));
        if (code != DYN_OK || AnswerBool(answers[i], 2))
            t_->Host().DropLastSteps(later);
        t_->ExpectCode(DYN_OK, code, "ring_lookup");
        CheckStored(code, AnswerBool(answers[i], 2), "ring_lookup");
    }
    return nodes;
}

int StudentRing::PreferenceList(Position at, size_t n, Nodes *list)
{
    const json &answer = t_->Host().Call(
        Format("ring_preference_list({}, {}, n {})", Name(), Show(at), n),
        "ring_preference_list", json::array({handle_, at.hi, at.lo, n}));
    const int code = AnswerCode(answer, 0);

    *list = AnswerNodes(answer, 1);
    t_->Host().Answered(code == DYN_OK ? Show(*list) : CodeText(code));
    CheckStored(code, AnswerBool(answer, 2), "ring_preference_list");
    return code;
}

Nodes StudentRing::PreferenceList(Position at, size_t n)
{
    Nodes list;

    t_->ExpectCode(DYN_OK, PreferenceList(at, n, &list),
                   "ring_preference_list");
    return list;
}

std::vector<Nodes> StudentRing::PreferenceLists(const std::vector<Position> &at,
                                                size_t n)
{
    std::vector<std::string> texts;
    std::vector<json> arguments;
    std::vector<Nodes> lists;

    for (const Position &position : at) {
        texts.push_back(Format("ring_preference_list({}, {}, n {})", Name(),
                               Show(position), n));
        arguments.push_back(
            json::array({handle_, position.hi, position.lo, n}));
    }
    const std::vector<json> answers =
        t_->Host().CallAll(texts, "ring_preference_list", arguments);
    for (size_t i = 0; i < answers.size(); i++) {
        const int code = AnswerCode(answers[i], 0);

        lists.push_back(AnswerNodes(answers[i], 1));
        t_->Host().RecordEarlierResult(answers.size() - 1 - i,
                                       code == DYN_OK ? Show(lists[i])
                                                      : CodeText(code));
        if (code != DYN_OK || AnswerBool(answers[i], 2))
            t_->Host().DropLastSteps(answers.size() - 1 - i);
        t_->ExpectCode(DYN_OK, code, "ring_preference_list");
        CheckStored(code, AnswerBool(answers[i], 2), "ring_preference_list");
    }
    return lists;
}

int StudentRing::Successors(Position at, size_t skip, size_t capacity,
                            Nodes *list)
{
    const json &answer =
        t_->Host().Call(Format("ring_successors({}, {}, skip {}, capacity {})",
                               Name(), Show(at), skip, capacity),
                        "ring_successors",
                        json::array({handle_, at.hi, at.lo, skip, capacity}));
    const int code = AnswerCode(answer, 0);
    const uint64_t count = AnswerUint(answer, 1);

    *list = AnswerNodes(answer, 2);
    t_->Host().Answered(code == DYN_OK ? Format("{}, {}", count, Show(*list))
                                       : CodeText(code));
    t_->Expect(count <= capacity, "*count is at most the capacity",
               Format("*count is {}", count));
    return code;
}

int StudentRing::Partition(Position at, uint32_t *partition)
{
    const json &answer =
        t_->Host().Call(Format("ring_partition({}, {})", Name(), Show(at)),
                        "ring_partition", json::array({handle_, at.hi, at.lo}));
    const int code = AnswerCode(answer, 0);

    *partition = static_cast<uint32_t>(AnswerUint(answer, 1));
    t_->Host().Answered(code == DYN_OK ? Format("partition {}", *partition)
                                       : CodeText(code));
    CheckStored(code, AnswerBool(answer, 2), "ring_partition");
    return code;
}

int StudentRing::Owner(uint32_t partition, node_id *node)
{
    const json &answer =
        Call("ring_owner({}, partition {})", {*this, partition});
    const int code = AnswerCode(answer, 0);

    *node = static_cast<node_id>(AnswerUint(answer, 1));
    t_->Host().Answered(code == DYN_OK ? Format("node {}", *node)
                                       : CodeText(code));
    CheckStored(code, AnswerBool(answer, 2), "ring_owner");
    return code;
}

Nodes StudentRing::Owners()
{
    const json &answer = t_->Host().Call(
        Format("ring_owner({}, partitions 0..{})", Name(),
               config_.partitions - 1),
        "ring_owners", json::array({handle_, config_.partitions}),
        "ring_owner");
    const int code = AnswerCode(answer, 0);
    const Nodes nodes = AnswerNodes(answer, 1);

    t_->Host().Answered(code == DYN_OK ? Show(nodes) : CodeText(code));
    t_->ExpectCode(DYN_OK, code, "ring_owner");
    t_->Expect(nodes.size() == config_.partitions,
               "an owner for each partition",
               Format("{} owners", nodes.size()));
    return nodes;
}

Encoded StudentRing::Encode(size_t capacity)
{
    const json &answer =
        Call("ring_encode({}, capacity {})", {*this, capacity});
    Encoded encoded;

    encoded.code = AnswerCode(answer, 0);
    encoded.length = AnswerUint(answer, 1);
    if (encoded.code == DYN_ERANGE)
        t_->Expect(encoded.length != 0xeeeeeeeeeeeeeeee,
                   "*length is set, even on DYN_ERANGE", "*length was not set");
    encoded.bytes = AnswerText(answer, 2);
    t_->Host().Answered(
        encoded.code == DYN_OK
            ? Format("{} bytes, {}", encoded.length, ShowDigits(encoded.bytes))
            : Format("{}, length {}", CodeText(encoded.code), encoded.length));
    CheckStored(encoded.code, AnswerBool(answer, 3), "ring_encode");
    if (encoded.code == DYN_OK)
        t_->Expect(encoded.length == encoded.bytes.size(),
                   Format("*length is at most the capacity, {}", capacity),
                   Format("*length is {}", encoded.length));
    return encoded;
}

std::string StudentRing::Encode()
{
    const Encoded encoded = Encode(1 << 16);

    t_->ExpectCode(DYN_OK, encoded.code, "ring_encode with a 64 KB buffer");
    t_->Expect(encoded.bytes.size() >= 36,
               "at least 36 bytes, the size of an encoded ring with no "
               "members",
               std::to_string(encoded.bytes.size()));
    return encoded.bytes;
}

int StudentRing::Shares(size_t n, size_t capacity, std::vector<double> *shares)
{
    const json &answer =
        Call("ring_shares({}, n {}, capacity {})", {*this, n, capacity});
    const int code = AnswerCode(answer, 0);

    *shares = AnswerDoubles(answer, 1);
    t_->Host().Answered(code == DYN_OK ? ShowDoubles(*shares) : CodeText(code));
    CheckStored(code, AnswerBool(answer, 2), "ring_shares");
    return code;
}

uint64_t StudentRing::Metadata()
{
    const uint64_t entries = Number("ring_metadata({})", {*this});

    FailIfStub(*t_, entries, "ring_metadata");
    return entries;
}

int StudentRing::Moved(StudentRing &after, size_t n,
                       const std::vector<Position> &keys,
                       struct ring_moved *moved)
{
    const json &answer = Call("ring_moved({}, {}, n {}, keys at {})",
                              {*this, after, n, AsArgument(keys)});
    const int code = AnswerCode(answer, 0);

    moved->keys = AnswerUint(answer, 1);
    moved->copies = AnswerUint(answer, 2);
    t_->Host().Answered(code == DYN_OK ? Format("{} keys, {} copies",
                                                moved->keys, moved->copies)
                                       : CodeText(code));
    CheckStored(code, AnswerBool(answer, 3), "ring_moved");
    return code;
}

Position StudentPosition(Trial &t, const std::string &key)
{
    const json &answer =
        CallStudent(t, "ring_position({})", {{ShowDigits(key), Binary(key)}});
    const Position seen = {AnswerUint(answer, 0), AnswerUint(answer, 1)};

    t.Host().Answered(Show(seen));
    FailIfStub(t, seen.lo, "ring_position");
    return seen;
}

Position StudentToken(Trial &t, uint64_t seed, node_id node, uint32_t index)
{
    const json &answer =
        CallStudent(t, "ring_token(seed {}, node {}, index {})",
                    {{Hex(seed), seed}, node, index});
    const Position seen = {AnswerUint(answer, 0), AnswerUint(answer, 1)};

    t.Host().Answered(Show(seen));
    FailIfStub(t, seen.lo, "ring_token");
    return seen;
}

int StudentOpen(Trial &t, const ring_config &config)
{
    const int handle = t.NextHandle();
    const std::string name = Format("ring {}", handle);
    const json &answer = t.Host().Call(
        Format("ring_open({}, strategy {}, T {}, Q {})", name,
               StrategyOf(config), config.tokens, config.partitions),
        "ring_open", OpenArguments(handle, config));
    const int code = ParseCreateReply(t, answer, "ring_open", "*ring");

    if (code == DYN_OK) {
        CallStudent(t, "ring_close({})", {{name, handle}});
        t.Host().Answered("done");
    }
    return code;
}

int StudentDecode(Trial &t, const std::string &bytes, const std::string &what)
{
    const int code = DecodeIntoScratch(t, bytes, what);

    if (code == DYN_OK) {
        t.Host().Call("ring_close()", "ring_close",
                      json::array({kScratchHandle}));
        t.Host().Answered("done");
    }
    return code;
}

double StudentEfficiency(Trial &t, const std::vector<double> &loads)
{
    const json &answer =
        CallStudent(t, "load_efficiency({})", {{ShowDoubles(loads), loads}});
    const double seen = AnswerDouble(answer, 0);

    t.Host().Answered(ShowNumber(seen));
    FailIfStub(t, seen, "load_efficiency");
    return seen;
}

double StudentImbalance(Trial &t, const std::vector<double> &loads,
                        double threshold)
{
    const json &answer = CallStudent(
        t, "load_imbalance({}, {})",
        {{ShowDoubles(loads), loads}, {ShowNumber(threshold), threshold}});
    const double seen = AnswerDouble(answer, 0);

    t.Host().Answered(ShowNumber(seen));
    FailIfStub(t, seen, "load_imbalance");
    return seen;
}

} // namespace judge
