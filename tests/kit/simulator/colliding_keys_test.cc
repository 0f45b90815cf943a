// colliding_keys_test.cc: checks that the generated keys really collide.
#include "simulator/colliding_keys.h"
#include "simulator/node_host.h"

extern "C" {
#include "dynamo/hash.h"
}

#include <algorithm>
#include <gtest/gtest.h>
#include <set>

namespace judge
{
namespace
{

using KeyHash = std::function<uint32_t(const std::string &)>;

// Returns a hash function that applies `step` to each byte.
template <typename Step>
KeyHash Folding(uint64_t initial, Step step)
{
    return [=](const std::string &key) {
        uint64_t hash = initial;

        for (const char byte : key)
            hash = step(hash, static_cast<uint8_t>(byte));
        return static_cast<uint32_t>(hash);
    };
}

std::map<std::string, KeyHash> CommonHashes()
{
    std::map<std::string, KeyHash> hashes;

    for (const uint64_t m : {1, 31, 33, 65599})
        hashes[Format("multiplier {}", m)] =
            Folding(5381, [m](uint64_t h, uint8_t b) { return h * m + b; });
    hashes["FNV-1a, 32 bits"] = Folding(
        0x811c9dc5, [](uint64_t h, uint8_t b) { return (h ^ b) * 0x1000193; });
    hashes["FNV-1a, 64 bits"] =
        Folding(0xcbf29ce484222325,
                [](uint64_t h, uint8_t b) { return (h ^ b) * 0x100000001b3; });
    hashes["CRC-32"] = Folding(UINT32_MAX, [](uint64_t h, uint8_t b) {
        h ^= b;
        for (int bit = 0; bit < 8; bit++)
            h = h >> 1 ^ (h & 1) * 0xedb88320;
        return h;
    });
    for (const int first : {0, 4, 12})
        hashes[Format("MD5 from byte {}", first)] =
            [first](const std::string &key) {
                const digest sum = md5(Slice(key));
                uint32_t hash = 0;

                for (int i = first; i < first + 4; i++)
                    hash = hash << 8 | sum.byte[i];
                return hash;
            };
    return hashes;
}

TEST(CollidingKeys, AreDistinctAndValid)
{
    for (const size_t count : {3, 5000}) {
        const std::vector<std::string> keys = CollidingKeys(count);

        EXPECT_EQ(std::set(keys.begin(), keys.end()).size(), count);
        for (const std::string &key : keys)
            EXPECT_TRUE(!key.empty() && key.size() <= KEY_SIZE_MAX) << key;
    }
}

TEST(CollidingKeys, IncludeAPairForEachCommonHash)
{
    const auto pairs = CollidingPairs();

    for (const auto &named : CommonHashes())
        EXPECT_TRUE(std::ranges::any_of(pairs, [&](const auto &p) {
            return named.second(p.first) == named.second(p.second);
        })) << named.first;
}

TEST(CollidingKeys, CollideInATableThatIsMuchLargerThanTheirNumber)
{
    const std::vector<std::string> keys = CollidingKeys(300);
    const size_t paired = 2 * CollidingPairs().size();

    for (const auto &[name, hash] : CommonHashes()) {
        std::set<uint32_t> slots;

        for (size_t i = paired; i < keys.size(); i++)
            slots.insert(hash(keys[i]) % 4096);
        EXPECT_LT(slots.size(), keys.size() - paired) << name;
    }
}

} // namespace
} // namespace judge
