// slices.h: conversions between strings and slices.
#pragma once

#include "judge/support/contract.h"

#include <cstddef>
#include <string>

// The slice points into `bytes` and is valid as long as that string is.
inline slice Slice(const std::string &bytes)
{
    return {reinterpret_cast<const uint8_t *>(bytes.data()), bytes.size()};
}

// The slice points to a string literal, so it is always valid.
template <size_t N>
slice Slice(const char (&literal)[N])
{
    return {reinterpret_cast<const uint8_t *>(literal), N - 1};
}

// Converts a string literal to a std::string, keeping embedded NUL bytes.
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
