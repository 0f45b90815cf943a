// Uses the deprecated MD5() rather than the EVP interface, which reads
// configuration files and would double the size of a statically linked judge.
#define OPENSSL_SUPPRESS_DEPRECATED
#include "judge/support/bytes.h"

#include "judge/support/encoding_text.h"
#include "judge/support/format.h"
#include "judge/support/printable.h"

#include <algorithm>
#include <cctype>
#include <openssl/md5.h>

namespace judge
{

std::string ShowBytes(const std::string &bytes)
{
    constexpr size_t kMaxLength = 1000;
    const DecodedText text = AnyEncodingText(bytes);

    if (!text)
        return ShowHex(bytes);
    return Format("{} bytes: {}{}", bytes.size(), Utf8Prefix(*text, kMaxLength),
                  text->size() > kMaxLength ? " ..." : "");
}

std::string ShowExactly(const std::string &bytes)
{
    const Digest digest = Md5(bytes);
    const std::string text = ShowBytes(bytes);

    if (!AnyEncodingText(bytes) && text.back() != '.')
        return text; // every byte is shown
    return text + " with MD5 " +
           HexDigits(std::string(digest.begin(), digest.end()));
}

std::string ShowValue(const std::string &value)
{
    const bool plain = std::ranges::all_of(value, [](char c) {
        return std::isprint(static_cast<unsigned char>(c)) && c != '\'';
    });

    if (value.size() > 16)
        return Format("{} bytes", value.size());
    return plain ? "'" + value + "'" : ShowHex(value);
}

std::string Hex(uint64_t number)
{
    return Format("0x{:x}", number);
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
