#include "lab4-failure/merkle_model.h"

#include "judge/api/contract_checks.h"
#include "judge/support/contract.h"

#include <algorithm>
#include <cmath>
#include <deque>
#include <functional>
#include <set>

namespace judge
{
namespace
{

std::string Text(const Digest &digest)
{
    return {digest.begin(), digest.end()};
}

void Append(std::string *bytes, const Digest &digest)
{
    bytes->append(reinterpret_cast<const char *>(digest.data()), digest.size());
}

unsigned Nibble(const Digest &position, uint32_t depth)
{
    const unsigned byte = position[depth / 2];

    return depth % 2 == 0 ? byte / 16 : byte % 16;
}

void SetNibble(Digest *position, uint32_t depth, unsigned nibble)
{
    unsigned char &byte = (*position)[depth / 2];

    byte = static_cast<unsigned char>(depth % 2 == 0 ? nibble * 16 + byte % 16
                                                     : byte / 16 * 16 + nibble);
}

// Sets every hex digit from `depth` onwards.
void FillNibbles(Digest *position, uint32_t depth, unsigned nibble)
{
    if (depth >= MERKLE_DEPTH_MAX)
        return;
    if (depth % 2 == 1)
        SetNibble(position, depth++, nibble);
    std::fill(position->begin() + depth / 2, position->end(), nibble * 0x11);
}

bool IsBelow(const Digest &position, const MerkleNode &node)
{
    for (uint32_t i = 0; i < node.depth; i++)
        if (Nibble(position, i) != Nibble(node.path, i))
            return false;
    return true;
}

uint64_t NumberAt(const std::string &bytes, size_t at)
{
    return static_cast<unsigned char>(bytes[at]) * 256u +
           static_cast<unsigned char>(bytes[at + 1]);
}

} // namespace

std::vector<MerkleNode> ChildrenOf(const MerkleNode &node)
{
    std::vector<MerkleNode> children;

    for (unsigned nibble = 0; nibble < 16; nibble++) {
        children.push_back({node.depth + 1, node.path});
        SetNibble(&children.back().path, node.depth, nibble);
    }
    return children;
}

MerkleNode NodeOfKey(const std::string &key, uint32_t depth)
{
    MerkleNode node{depth, Md5(key)};

    FillNibbles(&node.path, depth, 0);
    return node;
}

std::vector<std::string> KeysWithCommonPrefix(size_t count, uint32_t depth)
{
    const MerkleNode node = NodeOfKey("neighbour", depth);
    std::vector<std::string> keys;

    for (uint64_t i = 0; keys.size() < count; i++) {
        const std::string key = Format("n{}", i);

        if (NodeOfKey(key, depth) == node)
            keys.push_back(key);
    }
    return keys;
}

std::string ManyKey(uint64_t number)
{
    return "key-" + std::to_string(number);
}

std::string ManyStored(uint64_t number, uint64_t revision)
{
    return std::to_string(number) + "." + std::to_string(revision);
}

// ---- The model ----

void MerkleModel::Put(const std::string &key, const std::string &stored)
{
    known_.clear();
    keys_[Md5(key)] = {key, Md5(stored)};
}

void MerkleModel::PutMany(uint64_t first, uint64_t count, uint64_t revision)
{
    std::vector<std::pair<Digest, uint64_t>> numbers; // by position

    // Inserting the keys in order is several times faster in a large map.
    for (uint64_t i = first; i < first + count; i++)
        numbers.emplace_back(Md5(ManyKey(i)), i);
    std::ranges::sort(numbers, [](const auto &a, const auto &b) {
        return ByPosition()(a.first, b.first);
    });
    known_.clear();
    for (const auto &[position, i] : numbers)
        keys_[position] = {ManyKey(i), Md5(ManyStored(i, revision))};
}

int MerkleModel::Remove(const std::string &key)
{
    known_.clear();
    return keys_.erase(Md5(key)) == 1 ? DYN_OK : DYN_ENOENT;
}

std::pair<MerkleModel::Keys::const_iterator, MerkleModel::Keys::const_iterator>
MerkleModel::Below(const MerkleNode &node) const
{
    Digest last = node.path;

    FillNibbles(&last, node.depth, 15);
    return {keys_.lower_bound(node.path), keys_.upper_bound(last)};
}

size_t MerkleModel::CountUpTo(Keys::const_iterator from,
                              Keys::const_iterator to, size_t limit)
{
    size_t count = 0;

    while (from != to && count < limit) {
        ++from;
        count++;
    }
    return count;
}

Digest MerkleModel::Hash(const MerkleNode &node) const
{
    const auto [from, to] = Below(node);
    const bool many =
        CountUpTo(from, to, MERKLE_LEAF_MAX + 1) > MERKLE_LEAF_MAX;
    std::string bytes(1, many ? 'N' : 'L');

    if (from == to)
        return {};
    if (!many) {
        for (auto at = from; at != to; ++at) {
            Append(&bytes, at->first);
            Append(&bytes, at->second.stored);
        }
        return Md5(bytes);
    }
    const auto known = known_.find({node.depth, node.path});
    if (known != known_.end())
        return known->second;
    for (const MerkleNode &child : ChildrenOf(node))
        Append(&bytes, Hash(child));
    return known_[{node.depth, node.path}] = Md5(bytes);
}

std::string MerkleModel::Describe(const MerkleNode &node) const
{
    const auto [from, to] = Below(node);
    const size_t count = CountUpTo(from, to, MERKLE_LEAF_MAX + 1);
    std::string bytes = "N";

    if (count > MERKLE_LEAF_MAX) {
        for (const MerkleNode &child : ChildrenOf(node))
            bytes += Text(Hash(child));
        return bytes;
    }
    bytes = "L" + BigEndian(count, 2);
    for (auto at = from; at != to; ++at)
        bytes += BigEndian(at->second.key.size(), 2) + at->second.key +
                 Text(at->second.stored);
    return bytes;
}

int MerkleModel::Compare(const MerkleNode &node, const std::string &description,
                         MerkleDifference *difference) const
{
    const auto [from, to] = Below(node);
    const bool many =
        CountUpTo(from, to, MERKLE_LEAF_MAX + 1) > MERKLE_LEAF_MAX;
    MerkleModel theirs;

    *difference = {};
    if (description.size() == 1 + 16 * 16 && description[0] == 'N') {
        if (node.depth == MERKLE_DEPTH_MAX)
            return DYN_ECORRUPT;
        const std::vector<MerkleNode> children = ChildrenOf(node);
        for (size_t i = 0; i < children.size(); i++)
            if (Text(Hash(children[i])) != description.substr(1 + 16 * i, 16))
                difference->nodes.push_back(children[i]);
        return DYN_OK;
    }
    if (description.size() < 3 || description[0] != 'L')
        return DYN_ECORRUPT;
    const uint64_t count = NumberAt(description, 1);
    size_t at = 3;
    Digest last = {};
    if (count > MERKLE_LEAF_MAX)
        return DYN_ECORRUPT;
    for (uint64_t i = 0; i < count; i++) {
        if (description.size() < at + 2)
            return DYN_ECORRUPT;
        const uint64_t size = NumberAt(description, at);
        if (size < 1 || size > KEY_SIZE_MAX ||
            description.size() < at + 2 + size + 16)
            return DYN_ECORRUPT;
        const std::string key = description.substr(at + 2, size);
        Key entry = {key, {}};
        std::copy_n(description.begin() +
                        static_cast<std::ptrdiff_t>(at + 2 + size),
                    16, entry.stored.begin());
        const Digest position = Md5(key);
        if (!IsBelow(position, node) || (i > 0 && position <= last))
            return DYN_ECORRUPT;
        last = position;
        theirs.keys_[position] = entry;
        at += 2 + size + 16;
    }
    if (at != description.size())
        return DYN_ECORRUPT;
    if (many) {
        for (const MerkleNode &child : ChildrenOf(node))
            if (Hash(child) != theirs.Hash(child))
                difference->nodes.push_back(child);
        return DYN_OK;
    }
    std::map<Digest, std::string> differ;
    for (auto it = from; it != to; ++it) {
        const auto other = theirs.keys_.find(it->first);

        if (other == theirs.keys_.end() ||
            other->second.stored != it->second.stored)
            differ[it->first] = it->second.key;
    }
    for (const auto &[position, key] : theirs.keys_)
        if (!keys_.contains(position))
            differ[position] = key.key;
    for (const auto &[position, key] : differ)
        difference->keys.push_back(key);
    return DYN_OK;
}

// ---- The student's tree and the model together ----

void ExpectMerkleError(Trial &t, int code, const std::string &call)
{
    t.Expect(code < 0 && code != DYN_ETODO, call + " returns an error",
             CodeName(code));
}

void MerkleTwin::Put(const std::string &key, const std::string &stored)
{
    model.Put(key, stored);
    t->ExpectCode(DYN_OK, tree.Put(key, stored), "merkle_put");
}

void MerkleTwin::PutMany(uint64_t first, uint64_t count, uint64_t revision)
{
    // Limit the batch size, so that a slow tree is not mistaken for a hung
    // tree.
    const uint64_t batch_size = 5000;

    model.PutMany(first, count, revision);
    for (uint64_t done = 0; done < count; done += batch_size)
        t->ExpectCode(DYN_OK,
                      tree.PutMany(first + done,
                                   std::min(batch_size, count - done),
                                   revision),
                      "merkle_put");
}

void MerkleTwin::Remove(const std::string &key)
{
    const int expected = model.Remove(key), code = tree.Remove(key);

    if (code != DYN_OK)
        t->ExpectCode(expected, code, "merkle_remove");
}

void MerkleTwin::ExpectHash(const MerkleNode &node, const std::string &what)
{
    const Digest right = model.Hash(node);
    Digest seen = {};

    t->ExpectCode(DYN_OK, tree.Hash(node, &seen), "merkle_hash");
    if (seen == right)
        return;
    // Find the smallest subtree with a wrong hash, to help with debugging.
    MerkleNode wrong = node;
    for (bool deeper = model.Describe(wrong)[0] == 'N'; deeper;) {
        deeper = false;
        for (const MerkleNode &child : ChildrenOf(wrong)) {
            if (tree.QuietHash(child) == model.Hash(child))
                continue;
            wrong = child;
            deeper = model.Describe(wrong)[0] == 'N';
            break;
        }
    }
    const bool here = wrong == node;
    t->Fail("the hash of " + what + ": " + Show(right) +
                (here ? ""
                      : Format("\nThe smallest subtree with a wrong hash is "
                               "{}, whose hash should be {}",
                               Show(wrong), Show(model.Hash(wrong)))) +
                "\nThat hash is computed from " +
                ShowDescription(model.Describe(wrong)),
            Show(seen));
}

void MerkleTwin::ExpectRoot(const std::string &when)
{
    const uint64_t count = tree.Count();

    t->Expect(count == model.Count(),
              Format("the tree has {} keys {}", model.Count(), when),
              std::to_string(count));
    ExpectHash({}, "the whole tree " + when);
}

std::string MerkleTwin::ExpectDescription(const MerkleNode &node)
{
    const std::string right = model.Describe(node);
    const Encoded seen = tree.Describe(node, MERKLE_DESCRIPTION_MAX);

    t->ExpectCode(DYN_OK, seen.code, "merkle_describe");
    if (seen.bytes != right)
        t->Expect(ShowDescription(seen.bytes) == ShowDescription(right),
                  Format("the description of {}: {}", Show(node),
                         ShowDescription(right)),
                  ShowDescription(seen.bytes));
    ExpectBytes(*t, seen.bytes, right, "the description of " + Show(node));
    return right;
}

// Names one missing key, which would be hard to spot in two long lists.
static std::string MissingKeyText(const MerkleDifference &right,
                                  const MerkleDifference &seen)
{
    for (const std::string &key : right.keys)
        if (!std::ranges::contains(seen.keys, key))
            return ". Key " + ShowValue(key) + " is missing";
    return "";
}

MerkleDifference MerkleTwin::ExpectDifference(const MerkleNode &node,
                                              const std::string &description)
{
    MerkleDifference right, seen;
    const int code = tree.Compare(node, description, &seen);
    const auto same = [](const auto &a, const auto &b) {
        return std::ranges::is_permutation(a, b);
    };

    if (model.Compare(node, description, &right) == DYN_OK)
        t->ExpectCode(DYN_OK, code, "merkle_compare");
    else
        ExpectMerkleError(*t, code,
                          "merkle_compare with an invalid description");
    t->Expect(same(seen.keys, right.keys) && same(seen.nodes, right.nodes),
              Format("the differences in {}: {}", Show(node), Show(right)),
              Show(seen) + MissingKeyText(right, seen));
    return right;
}

Exchange
ExchangeAll(const std::function<std::string(const MerkleNode &)> &describe,
            MerkleTwin *ours)
{
    Exchange exchange;
    std::deque<MerkleNode> pending = {{}};

    while (!pending.empty()) {
        const MerkleNode node = pending.front();
        const std::string description = describe(node);
        const MerkleDifference difference =
            ours->ExpectDifference(node, description);

        pending.pop_front();
        exchange.bytes += description.size();
        exchange.descriptions++;
        pending.insert(pending.end(), difference.nodes.begin(),
                       difference.nodes.end());
        exchange.keys.insert(exchange.keys.end(), difference.keys.begin(),
                             difference.keys.end());
    }
    return exchange;
}

void ExpectCheapExchange(Trial &t, uint64_t count, uint64_t differ)
{
    MerkleTwin ours(t);
    std::set<std::string> keys;

    ours.PutMany(0, count, 1);
    MerkleModel theirs = ours.model;
    // Cycle through three kinds of difference: a different value, a key that
    // only our tree has, and a key that was removed from their tree.
    for (uint64_t i = 0; i < differ; i++) {
        const uint64_t number = i * (count / differ);

        keys.insert(ManyKey(i % 3 == 1 ? count + number : number));
        if (i % 3 == 0)
            theirs.Put(ManyKey(number), ManyStored(number, 2));
        else if (i % 3 == 1)
            ours.Put(ManyKey(count + number), ManyStored(number, 1));
        else
            theirs.Remove(ManyKey(number));
    }
    ours.ExpectRoot("after the changes");
    const Exchange exchange = ExchangeAll(
        [&](const MerkleNode &node) {
            ours.ExpectDescription(node);
            return theirs.Describe(node);
        },
        &ours);
    const std::set<std::string> found(exchange.keys.begin(),
                                      exchange.keys.end());
    // For each differing key, allow one inner node per level plus one leaf.
    const double depth = std::log(static_cast<double>(count)) / std::log(16.0);
    const auto limit = static_cast<uint64_t>(
        static_cast<double>(differ) *
        (257 * (std::ceil(depth) + 1) + MERKLE_LEAF_MAX * 32));

    t.Expect(
        found == keys && exchange.keys.size() == keys.size(),
        Format("the {} keys that differ are each found exactly once", differ),
        Format("{} keys were reported", exchange.keys.size()));
    t.Expect(exchange.bytes <= limit,
             Format("the descriptions total at most {} bytes when {} keys "
                    "differ out of {}",
                    limit, differ, count),
             Format("{} bytes in {} descriptions", exchange.bytes,
                    exchange.descriptions));
}

} // namespace judge
