#include "lab4-failure/student_merkle.h"

#include "judge/api/common_checks.h"
#include "judge/calls/host_reply.h"

#include <algorithm>
#include <nlohmann/json.hpp>

namespace judge
{

using nlohmann::json;

namespace
{

std::string Hex(const Digest &digest)
{
    return HexDigits(std::string(digest.begin(), digest.end()));
}

json PathOf(const MerkleNode &node)
{
    return Binary({node.path.begin(), node.path.end()});
}

} // namespace

std::string Show(const Digest &digest)
{
    return digest == Digest{} ? "16 zero bytes" : Hex(digest);
}

std::string Brief(const Digest &digest)
{
    return digest == Digest{} ? "0" : Hex(digest).substr(0, 8) + "...";
}

std::string Show(const MerkleNode &node)
{
    const std::string path = Hex(node.path);

    if (node.depth > MERKLE_DEPTH_MAX)
        return Format("a subtree of depth {}", node.depth);
    if (path.find_first_not_of('0', node.depth) != std::string::npos)
        return Format("a subtree of depth {} and path {}", node.depth, path);
    return node.depth == 0 ? "the whole tree"
                           : "subtree " + path.substr(0, node.depth);
}

std::string Show(const MerkleDifference &difference)
{
    std::string text;

    for (const MerkleNode &node : difference.nodes)
        text += (text.empty() ? "" : ", ") + Show(node);
    for (const std::string &key : difference.keys)
        text += (text.empty() ? "key " : ", key ") + ShowValue(key);
    return text.empty() ? "no differences" : text;
}

std::string ShowDescription(const std::string &bytes)
{
    std::string text;
    size_t at = 3;

    if (bytes.size() == 1 + 16 * 16 && bytes[0] == 'N') {
        for (size_t i = 0; i < 16; i++) {
            Digest hash = {};

            std::copy_n(bytes.begin() + static_cast<std::ptrdiff_t>(1 + 16 * i),
                        16, hash.begin());
            text += (i > 0 ? ", " : "") + Brief(hash);
        }
        return "'N' and the hashes " + text;
    }
    if (bytes.size() < 3 || bytes[0] != 'L' || bytes[1] != 0 || bytes[2] > 16)
        return ShowBytes(bytes);
    for (int i = 0; i < bytes[2]; i++) {
        Digest stored = {};
        const size_t size = at + 2 <= bytes.size()
                                ? static_cast<unsigned char>(bytes[at]) * 256u +
                                      static_cast<unsigned char>(bytes[at + 1])
                                : SIZE_MAX / 2;

        if (bytes.size() < at + 2 + size + 16)
            return ShowBytes(bytes);
        std::copy_n(bytes.begin() + static_cast<std::ptrdiff_t>(at + 2 + size),
                    16, stored.begin());
        text += (i > 0 ? ", " : " ") + ShowValue(bytes.substr(at + 2, size)) +
                " " + Brief(stored);
        at += 2 + size + 16;
    }
    return at == bytes.size() ? Format("'L' and {} {}{}", int{bytes[2]},
                                       bytes[2] == 1 ? "key" : "keys", text)
                              : ShowBytes(bytes);
}

StudentMerkle::StudentMerkle(Trial &t) : StudentObject(t, "tree", "merkle")
{
    CreateOrFail("merkle_open({})", {*this});
}

int StudentMerkle::Open(Trial &t)
{
    StudentMerkle proxy(t, Unopened{});

    return proxy.Make("merkle_open({})", {proxy});
}

int StudentMerkle::Put(const std::string &key, const std::string &stored)
{
    return Code("merkle_put({}, {}, {})",
                {*this, SliceArgument(key), SliceArgument(stored)});
}

int StudentMerkle::PutMany(uint64_t first, uint64_t count, uint64_t revision)
{
    const auto put = [&](uint64_t number) {
        return Format("'key-{}', '{}.{}'", number, number, revision);
    };
    const json &answer = t_->Host().Call(
        Format("merkle_put({}, {}){}", Name(), put(first),
               count > 1 ? ", and so on to " + put(first + count - 1) : ""),
        "merkle_put_many", json::array({handle_, first, count, revision}),
        "merkle_put");
    const int code = AnswerCode(answer, 0);

    t_->Host().Answered(code == DYN_OK
                            ? CodeText(code)
                            : Format("{} from call number {}", CodeText(code),
                                     AnswerUint(answer, 1)));
    return code;
}

int StudentMerkle::Remove(const std::string &key)
{
    return Code("merkle_remove({}, {})", {*this, SliceArgument(key)});
}

uint64_t StudentMerkle::Count() const
{
    return Number("merkle_count({})", {*this});
}

int StudentMerkle::Hash(const MerkleNode &node, Digest *hash) const
{
    const json &answer = t_->Host().Call(
        Format("merkle_hash({}, {})", Name(), Show(node)), "merkle_hash",
        json::array({handle_, node.depth, PathOf(node), 0}));
    const int code = AnswerCode(answer, 0);
    const std::vector<uint8_t> bytes = AnswerBytes(answer, 1);
    Digest seen = {};

    t_->Expect(bytes.size() == seen.size(), "16 bytes",
               std::to_string(bytes.size()));
    std::ranges::copy(bytes, seen.begin());
    t_->Host().Answered(code == DYN_OK ? Show(seen) : CodeText(code));
    ExpectUntouched(*t_, code, AnswerBool(answer, 2), "merkle_hash");
    if (code == DYN_OK)
        *hash = seen;
    return code;
}

Digest StudentMerkle::QuietHash(const MerkleNode &node) const
{
    const json answer = t_->Host().Quiet(
        "merkle_hash", json::array({handle_, node.depth, PathOf(node), 0}));
    const std::vector<uint8_t> bytes = AnswerBytes(answer, 1);
    Digest hash = {};

    std::copy_n(bytes.begin(), std::min(bytes.size(), hash.size()),
                hash.begin());
    return hash;
}

Encoded StudentMerkle::Describe(const MerkleNode &node, uint64_t capacity) const
{
    const Encoded seen =
        EncodeBy("merkle_describe", Name() + ", " + Show(node),
                 json::array({handle_, node.depth, PathOf(node)}), capacity);

    if (seen.code == DYN_OK)
        t_->Host().Answered(ShowDescription(seen.bytes));
    return seen;
}

int StudentMerkle::Compare(const MerkleNode &node,
                           const std::string &description,
                           MerkleDifference *difference) const
{
    const json &answer =
        t_->Host().Call(Format("merkle_compare({}, {}, {})", Name(), Show(node),
                               ShowDescription(description)),
                        "merkle_compare",
                        json::array({handle_, node.depth, PathOf(node),
                                     Binary(description), 0}));
    const int code = AnswerCode(answer, 0);
    const bool untouched = AnswerBool(answer, 1);
    const uint64_t nodes = AnswerUint(answer, 2), keys = AnswerUint(answer, 4);
    const json &listed = AnswerArray(answer, 3);
    const json &names = AnswerArray(answer, 5);
    MerkleDifference seen;

    t_->Expect(listed.size() <= size_t{2} * 16, "node_count is at most 16",
               std::to_string(listed.size() / 2));
    t_->Expect(names.size() <= size_t{2} * MERKLE_LEAF_MAX,
               Format("key_count is at most {}", 2 * MERKLE_LEAF_MAX),
               std::to_string(names.size()));
    for (size_t i = 0; i + 1 < listed.size(); i += 2) {
        const uint64_t depth = AnswerUint(listed, i);
        const std::vector<uint8_t> path = AnswerBytes(listed, i + 1);
        MerkleNode below;

        t_->Expect(depth <= UINT32_MAX && path.size() == below.path.size(),
                   "each entry of nodes[] is a valid subtree",
                   "an entry has an invalid depth or path");
        below.depth = static_cast<uint32_t>(depth);
        std::ranges::copy(path, below.path.begin());
        seen.nodes.push_back(below);
    }
    for (size_t i = 0; i < names.size(); i++)
        seen.keys.push_back(AnswerText(names, i));
    t_->Host().Answered(code == DYN_OK ? Show(seen) : CodeText(code));
    ExpectUntouched(*t_, code, untouched, "merkle_compare");
    if (code != DYN_OK)
        return code;
    t_->Expect(nodes == seen.nodes.size(), "node_count is at most 16",
               std::to_string(nodes));
    t_->Expect(keys == seen.keys.size(),
               Format("key_count is at most {}", 2 * MERKLE_LEAF_MAX),
               std::to_string(keys));
    *difference = seen;
    return code;
}

uint64_t Md5Calls(Trial &t)
{
    return AnswerUint(t.Host().Quiet("md5_count", json::array()), 0);
}

void ExpectMerkleNullsRefused(Trial &t)
{
    StudentMerkle tree(t);
    const int s = tree.Handle();
    const json path = PathOf({}), key = Binary("k");

    t.ExpectCode(DYN_OK, tree.Put("k", "v"), "merkle_put");
    CloseNull(t, "merkle");
    ExpectNullsRefused(
        t, {{"merkle_open(NULL)", {nullptr}},
            {"merkle_put(NULL, ...)", {nullptr, key, key}},
            {"merkle_put(tree, 1 byte at NULL, ...)", {s, nullptr, key}},
            {"merkle_put(tree, 'k', 1 byte at NULL)", {s, key, nullptr}},
            {"merkle_remove(NULL, ...)", {nullptr, key}},
            {"merkle_remove(tree, 1 byte at NULL)", {s, nullptr}},
            {"merkle_count(NULL)", {nullptr}, NullCall::kCount},
            {"merkle_hash(NULL, ...)", {nullptr, 0, path, 0}},
            {"merkle_hash(tree, NULL, &hash)", {s, nullptr, path, 0}},
            {"merkle_hash(tree, &node, NULL)", {s, 0, path, nullptr}},
            {"merkle_describe(NULL, ...)", {nullptr, 0, path, 100, 0}},
            {"merkle_describe(tree, NULL, ...)", {s, nullptr, path, 100, 0}},
            {"merkle_describe(tree, &node, NULL, 1, &length)",
             {s, 0, path, nullptr, 0}},
            {"merkle_describe(tree, &node, bytes, 100, NULL)",
             {s, 0, path, 100, 1}},
            {"merkle_compare(NULL, ...)",
             {nullptr, 0, path, Binary({"L\0\0", 3}), 0}},
            {"merkle_compare(tree, NULL, ...)",
             {s, nullptr, path, Binary({"L\0\0", 3}), 0}},
            {"merkle_compare(tree, &node, 1 byte at NULL, ...)",
             {s, 0, path, nullptr, 0}},
            {"merkle_compare(tree, &node, bytes, 3, NULL)",
             {s, 0, path, Binary({"L\0\0", 3}), nullptr}}});
}

} // namespace judge
