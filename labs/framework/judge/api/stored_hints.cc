#include "judge/api/stored_hints.h"

#include "judge/support/bytes.h"

extern "C" {
#include "dynamo/handoff.h"
}

namespace judge
{

std::string HintStoreKey(node_id owner, const std::string &key)
{
    return BigEndian(HINT_PREFIX, 1) + BigEndian(owner, 4) + key;
}

size_t CountHints(const std::map<std::string, std::string, std::less<>> &stored)
{
    size_t count = 0;

    for (const auto &[store_key, set] : stored)
        count += store_key[0] == static_cast<char>(HINT_PREFIX);
    return count;
}

uint64_t
StoredGeneration(const std::map<std::string, std::string, std::less<>> &stored)
{
    const auto at = stored.find(std::string(1, static_cast<char>(NAME_KEY)));

    return at == stored.end() ? 0 : FromBigEndian(at->second.substr(0, 8));
}

} // namespace judge
