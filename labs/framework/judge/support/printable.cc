#include "judge/support/printable.h"

#include "judge/support/format.h"

namespace judge
{
namespace
{

// Returns the length of the well-formed multi-byte UTF-8 character at offset
// `at`, or 0 if there is none.
size_t Utf8Length(const std::string &text, size_t at)
{
    const auto byte = [&](size_t i) {
        return i < text.size() ? static_cast<unsigned char>(text[i]) : 0u;
    };
    const auto is_continuation = [&](size_t i) {
        return (byte(i) & 0xc0) == 0x80;
    };
    const unsigned first = byte(at), second = byte(at + 1);

    if (first >= 0xc2 && first <= 0xdf && is_continuation(at + 1))
        return 2;
    // Reject overlong encodings and surrogates.
    if (first >= 0xe0 && first <= 0xef && is_continuation(at + 1) &&
        is_continuation(at + 2) && !(first == 0xe0 && second < 0xa0) &&
        !(first == 0xed && second > 0x9f))
        return 3;
    if (first >= 0xf0 && first <= 0xf4 && is_continuation(at + 1) &&
        is_continuation(at + 2) && is_continuation(at + 3) &&
        !(first == 0xf0 && second < 0x90) && !(first == 0xf4 && second > 0x8f))
        return 4;
    return 0;
}

} // namespace

std::string Printable(const std::string &text)
{
    std::string clean;

    for (size_t i = 0; i < text.size();) {
        const unsigned char c = static_cast<unsigned char>(text[i]);
        const size_t length = c < 0x80 ? 1 : Utf8Length(text, i);
        const bool control = (c < 0x20 && c != '\n' && c != '\t') ||
                             c == 0x7f ||
                             (c == 0xc2 && length == 2 &&
                              static_cast<unsigned char>(text[i + 1]) < 0xa0);

        if (length == 0 || control) {
            clean += Format("\\x{:02x}", c);
            i++;
        } else {
            clean.append(text, i, length);
            i += length;
        }
    }
    return clean;
}

std::string Utf8Prefix(const std::string &text, size_t size)
{
    for (size_t back = 1; back <= 3 && back <= size; back++)
        if (Utf8Length(text, size - back) > back)
            return text.substr(0, size - back);
    return text.substr(0, size);
}

std::string Tail(const std::string &text, int lines)
{
    size_t at = text.size();

    if (at > 0 && text[at - 1] == '\n')
        at--;
    for (int i = 0; i < lines && at != std::string::npos; i++)
        at = at == 0 ? std::string::npos : text.rfind('\n', at - 1);
    std::string tail = at == std::string::npos
                           ? text
                           : "(earlier lines omitted)" + text.substr(at);
    if (tail.size() > 4000) {
        size_t cut = tail.size() - 4000;

        while ((static_cast<unsigned char>(tail[cut]) & 0xc0) == 0x80)
            cut++; // do not split a UTF-8 character
        tail = "(earlier text omitted) " + tail.substr(cut);
    }
    if (!tail.empty() && tail.back() != '\n')
        tail += '\n';
    return tail;
}

} // namespace judge
