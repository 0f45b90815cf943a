// Uses the deprecated MD5() rather than the EVP interface, which reads
// configuration files and would double the size of a statically linked judge.
#define OPENSSL_SUPPRESS_DEPRECATED
#include "harness/base/bytes.h"

#include <algorithm>
#include <cctype>
#include <cinttypes>
#include <cstdio>
#include <openssl/md5.h>

namespace judge
{

constexpr size_t kMaxShownBytes = 64;

std::string ShowBytes(const std::string &bytes)
{
    std::string text = std::to_string(bytes.size()) + " bytes";
    char hex[4];

    for (size_t i = 0; i < bytes.size() && i < kMaxShownBytes; i++) {
        std::snprintf(hex, sizeof hex, "%02x",
                      static_cast<unsigned char>(bytes[i]));
        text += (i % 4 == 0 ? " " : "") + std::string(hex);
    }
    return text + (bytes.size() > kMaxShownBytes ? " ..." : "");
}

std::string ShowExactly(const std::string &bytes)
{
    const Digest digest = Md5(bytes);

    return ShowBytes(bytes) +
           (bytes.size() > kMaxShownBytes
                ? " with MD5 " +
                      HexDigits(std::string(digest.begin(), digest.end()))
                : "");
}

std::string ShowValue(const std::string &value)
{
    const bool plain = std::all_of(value.begin(), value.end(), [](char c) {
        return std::isprint(static_cast<unsigned char>(c)) && c != '\'';
    });

    if (value.size() > 16)
        return std::to_string(value.size()) + " bytes";
    return plain ? "'" + value + "'" : ShowBytes(value);
}

std::string Hex(uint64_t number)
{
    char text[24];

    std::snprintf(text, sizeof text, "0x%" PRIx64, number);
    return text;
}

std::string HexDigits(std::string_view bytes)
{
    std::string digits;

    for (const unsigned char byte : bytes) {
        digits += "0123456789abcdef"[byte >> 4];
        digits += "0123456789abcdef"[byte & 15];
    }
    return digits;
}

std::string FromHexDigits(std::string_view digits)
{
    const auto value = [](char c) { return c <= '9' ? c - '0' : c - 'a' + 10; };
    std::string bytes;

    for (size_t i = 0; i + 1 < digits.size(); i += 2)
        bytes +=
            static_cast<char>(value(digits[i]) * 16 + value(digits[i + 1]));
    return bytes;
}

std::string BigEndian(uint64_t number, int size)
{
    std::string bytes;

    for (int i = size - 1; i >= 0; i--)
        bytes += static_cast<char>(number >> (8 * i));
    return bytes;
}

uint64_t FromBigEndian(std::string_view bytes)
{
    uint64_t number = 0;

    for (const char byte : bytes)
        number = number << 8 | static_cast<uint8_t>(byte);
    return number;
}

Digest Md5(const std::string &bytes)
{
    Digest digest = {};

    MD5(reinterpret_cast<const unsigned char *>(bytes.data()), bytes.size(),
        digest.data());
    return digest;
}

} // namespace judge
