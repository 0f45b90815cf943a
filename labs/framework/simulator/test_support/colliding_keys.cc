#include "simulator/colliding_keys.h"

#include "judge/cases/choices.h"
#include "judge/support/contract.h"

namespace judge
{

// Returns a Thue-Morse string and its complement. At this length, they collide
// under h = h * m + byte in 32 bits, for every odd multiplier m.
static std::pair<std::string, std::string> ThueMorsePair()
{
    std::string first = "a", second = "b";

    while (first.size() < 128)
        second += std::exchange(first, first + second);
    return {first, second};
}

std::vector<std::pair<std::string, std::string>> CollidingPairs()
{
    const std::string common(KEY_SIZE_MAX - 1, 'k');
    const std::string half = common.substr(0, 40), zero(1, '\0');

    return {
        {"cart:12", "cart:21"}, // the sum or XOR of the bytes
        {"cart", "Cart"},
        {"item", "item" + zero},
        {"id" + zero + "1", "id" + zero + "2"},
        {common + "1", common + "2"},
        {"1" + common, "2" + common},
        {half + "1" + half, half + "2" + half},
        ThueMorsePair(),        // djb2, sdbm and Java's hashCode
        {"evpgqys", "xcpgjez"}, // FNV-1a with 32 bits
        {"sebevrj", "eyfyars"}, // the low half of FNV-1a with 64 bits
        {"wlczyii", "dqacikf"}, // CRC-32
        {"bvyjivn", "fpiefto"}, // bytes 0 to 3 of MD5
        {"wkhsyfd", "mkrdurc"}, // bytes 4 to 7 of MD5
        {"nkvqfwo", "oeihszv"}, // bytes 12 to 15 of MD5
    };
}

std::vector<std::string> CollidingKeys(size_t count)
{
    std::vector<std::string> keys;

    for (const auto &[first, second] : CollidingPairs())
        keys.insert(keys.end(), {first, second});
    // A polynomial hash maps consecutive numbers to different slots, so each
    // key also contains some pseudorandom letters.
    while (keys.size() < count) {
        std::string key;

        for (uint64_t bits = MixSeed(1, keys.size()); key.size() < 4;
             bits /= 26)
            key += static_cast<char>('a' + bits % 26);
        keys.push_back(key + std::to_string(keys.size()));
    }
    keys.resize(count);
    return keys;
}

} // namespace judge
