#include "trace/escapes.h"

#include "judge/support/bytes.h"
#include "judge/support/printable.h"
#include "trace/reader.h"

#include <cctype>
#include <string_view>

namespace judge
{

std::string Unescaped(const std::string &text)
{
    std::string bytes;

    for (size_t at = 0; at < text.size(); at++)
        if (text.compare(at, 2, "\\x") == 0 && at + 4 <= text.size()) {
            bytes += FromHexDigits(text.substr(at + 2, 2));
            at += 3;
        } else {
            bytes += text[at];
        }
    return bytes;
}

std::string Readable(const std::string &text)
{
    constexpr size_t kEscapeSize = 4;
    const auto is_escape = [&](size_t at, std::string_view first_digits) {
        return at + kEscapeSize <= text.size() &&
               text.compare(at, 2, "\\x") == 0 &&
               first_digits.contains(text[at + 2]) &&
               std::isxdigit(static_cast<unsigned char>(text[at + 3]));
    };
    std::string readable;

    for (size_t at = 0; at < text.size();) {
        if (!is_escape(at, "cdef")) { // the first byte of a character
            readable += text[at++];
            continue;
        }
        const size_t size = text[at + 2] == 'f'   ? 4
                            : text[at + 2] == 'e' ? 3
                                                  : 2;
        std::string escaped;

        do {
            escaped += text.substr(at, kEscapeSize);
            at += kEscapeSize;
        } while (escaped.size() < size * kEscapeSize && is_escape(at, "89ab"));
        const std::string bytes = Unescaped(escaped);

        if (Printable(bytes) == bytes && PlainText(bytes) == bytes)
            readable += bytes;
        else if (bytes.size() == size || text.compare(at, 3, "...") != 0)
            readable += escaped;
    }
    return readable;
}

} // namespace judge
