// bytes.h: bytes as contracts lay them down, and in words.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace judge
{

std::string ShowBytes(const std::string &bytes); // "4 bytes 00000000"
// The same, and their MD5 if not all are shown: other bytes give another text.
std::string ShowExactly(const std::string &bytes);
// 'tea', or how many bytes if it is long, or their digits if they are no text.
std::string ShowValue(const std::string &value);
std::string Hex(uint64_t number); // "0x2a"
// Two lowercase digits for each byte, and the reverse.
std::string HexDigits(std::string_view bytes);
std::string FromHexDigits(std::string_view digits);
// The lowest bytes of a number, the most significant first.
std::string BigEndian(uint64_t number, int size);
// The number that up to 8 such bytes say.
uint64_t FromBigEndian(std::string_view bytes);

using Digest = std::array<unsigned char, 16>; // ordered as numbers are

Digest Md5(const std::string &bytes);

} // namespace judge
