// slices.h: strings as slices, and back.
#pragma once

#include "harness/base/contract.h"

#include <cstddef>
#include <string>

// As long as the string lasts.
inline slice Slice(const std::string &bytes)
{
    return {reinterpret_cast<const uint8_t *>(bytes.data()), bytes.size()};
}

// Of a literal, which lasts.
template <size_t N>
slice Slice(const char (&literal)[N])
{
    return {reinterpret_cast<const uint8_t *>(literal), N - 1};
}

// Bytes of a literal, zeros and all.
template <size_t N>
std::string Raw(const char (&literal)[N])
{
    return {literal, N - 1};
}

inline std::string Text(slice bytes)
{
    return bytes.size == 0
               ? std::string()
               : std::string(reinterpret_cast<const char *>(bytes.data),
                             bytes.size);
}
