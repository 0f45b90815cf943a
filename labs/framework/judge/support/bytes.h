// bytes.h: helpers for encoding, hashing and printing byte strings.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace judge
{

// Formats the length and the first 64 bytes, as in "4 bytes 00000000".
std::string ShowBytes(const std::string &bytes);
// Like ShowBytes, but appends the MD5 digest if the bytes are truncated, so
// that different inputs produce different strings.
std::string ShowExactly(const std::string &bytes);
// Formats a short printable value in quotes, as in 'tea'. Other short values
// are shown in hex, and long values only by their length.
std::string ShowValue(const std::string &value);
std::string Hex(uint64_t number); // "0x2a"
// Convert between bytes and lowercase hex, with two digits per byte.
std::string HexDigits(std::string_view bytes);
std::string FromHexDigits(std::string_view digits);
// Encodes the low `size` bytes of `number` in big-endian order.
std::string BigEndian(uint64_t number, int size);
// Decodes a big-endian number of up to 8 bytes.
uint64_t FromBigEndian(std::string_view bytes);

// Digests compare like 128-bit big-endian numbers.
using Digest = std::array<unsigned char, 16>;

Digest Md5(const std::string &bytes);

} // namespace judge
