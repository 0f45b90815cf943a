// line_reader.h: splits one line of a script (fault_script.h) into words, and
// parses numbers.
#pragma once

#include "harness/base/bytes.h"
#include "harness/script/script_types.h"

#include <algorithm>
#include <cctype>
#include <optional>
#include <string>
#include <vector>

namespace judge
{

constexpr uint64_t kMicrosPerMs = 1000;
constexpr uint32_t kMaxNodeId = 1000;

inline bool IsDigit(char c)
{
    return c >= '0' && c <= '9';
}

// Quotes a word for an error message. Truncates a long word, and replaces
// spaces and unprintable characters with '?'.
inline std::string QuoteWord(const std::string &word)
{
    std::string text;

    for (const char c : word.substr(0, 40))
        text += c > ' ' && c < 0x7f ? c : '?';
    return "'" + text + (word.size() > 40 ? "...'" : "'");
}

// A cursor over the words of one line.
class LineReader
{
  public:
    LineReader(const std::string &file, size_t number, const std::string &text)
        : file_(file), number_(number)
    {
        for (size_t at = 0; at < text.size() && text[at] != '#';)
            if (IsSpace(text[at]))
                at++;
            else
                ReadWord(text, &at);
    }

    [[noreturn]] void Reject(const std::string &message) const
    {
        throw NemesisError(AtPrompt() ? message
                                      : file_ + ":" + std::to_string(number_) +
                                            ": " + message);
    }
    bool AtPrompt() const
    {
        return file_.empty();
    }
    bool Ended() const
    {
        return at_ == words_.size();
    }
    std::string DescribeNext() const
    {
        return Ended() ? "the end of the line" : QuoteWord(words_[at_]);
    }
    // Returns whether the next word, or the word `ahead` positions after it, is
    // the given keyword. A quoted word is never a keyword.
    bool Is(const std::string &word, size_t ahead = 0) const
    {
        const size_t at = at_ + ahead;

        return at < words_.size() && !quoted_[at] && words_[at] == word;
    }
    bool Take(const std::string &word)
    {
        if (!Is(word))
            return false;
        at_++;
        return true;
    }
    std::string Next()
    {
        return words_[at_++];
    }
    bool AtNumber(size_t ahead = 0) const
    {
        return at_ + ahead < words_.size() && IsDigit(words_[at_ + ahead][0]);
    }

    // Parses an integer in the given range. `before` is the preceding keyword,
    // for use in error messages.
    uint64_t Number(const std::string &before, uint64_t min, uint64_t max)
    {
        const auto number = Ended() ? std::nullopt : ParseUnsigned(words_[at_]);

        if (!number || *number < min || *number > max)
            Reject("expected a number from " + std::to_string(min) + " to " +
                   std::to_string(max) + " after '" + before + "', not " +
                   DescribeNext());
        at_++;
        return *number;
    }
    int64_t Signed(const std::string &before, int64_t min, int64_t max)
    {
        const bool minus = !Ended() && words_[at_][0] == '-';
        const auto number =
            Ended() ? std::nullopt
                    : ParseUnsigned(words_[at_].substr(minus ? 1 : 0));
        // Clamp huge magnitudes to avoid overflow. The range check then rejects
        // them.
        const int64_t value =
            (minus ? -1 : 1) * static_cast<int64_t>(std::min<uint64_t>(
                                   number.value_or(0), 1ull << 62));

        if (!number || value < min || value > max)
            Reject("expected a number from " + std::to_string(min) + " to " +
                   std::to_string(max) + " after '" + before + "', not " +
                   DescribeNext());
        at_++;
        return value;
    }
    // Parses a time in milliseconds, and returns it in microseconds. If
    // `events` is not null, the time may have a suffix such as "+3", and the
    // number in the suffix is stored in `*events`.
    uint64_t Time(const std::string &before, uint64_t *events = nullptr)
    {
        const std::string word = Ended() ? "" : words_[at_];
        const size_t plus = events != nullptr ? word.find('+') : word.npos;
        const std::string ms = word.substr(0, plus);
        const size_t dot = ms.find('.');
        const auto whole = ParseUnsigned(ms.substr(0, dot));
        std::string part = dot == ms.npos ? "0" : ms.substr(dot + 1);
        const auto after = plus == word.npos
                               ? std::optional<uint64_t>{0}
                               : ParseUnsigned(word.substr(plus + 1));

        part.resize(part.empty() || part.size() > 3 ? 0 : 3, '0');
        const auto rest = ParseUnsigned(part);
        if (!whole || !rest || !after)
            Reject("expected a time in milliseconds, such as 120 or 120.5, "
                   "after '" +
                   before + "', not " + DescribeNext());
        if (*whole > kMaxFaultPhaseMs ||
            *whole * kMicrosPerMs + *rest > kMaxFaultPhaseMs * kMicrosPerMs)
            Reject("the time " + DescribeNext() +
                   " is too large; the maximum is " +
                   std::to_string(kMaxFaultPhaseMs) + " ms");
        at_++;
        if (events != nullptr)
            *events = *after;
        return *whole * kMicrosPerMs + *rest;
    }

    void ExpectEnd(const std::string &advice)
    {
        if (!Ended())
            Reject("unexpected word " + DescribeNext() + ". " + advice);
    }

  private:
    const std::string &file_;
    size_t number_;
    std::vector<std::string> words_;
    std::vector<bool> quoted_;
    size_t at_ = 0;

    static bool IsSpace(char c)
    {
        return std::isspace(static_cast<unsigned char>(c)) != 0;
    }

    // Reads one word. A word in double quotes may contain spaces, '#', and
    // escape sequences for a quote, a backslash or a hexadecimal byte.
    void ReadWord(const std::string &text, size_t *at)
    {
        const bool quoted = text[*at] == '"';
        std::string word;
        size_t i = *at + (quoted ? 1 : 0);

        for (; i < text.size(); i++) {
            if (quoted ? text[i] == '"' : IsSpace(text[i]) || text[i] == '#')
                break;
            word += quoted && text[i] == '\\' ? ReadEscape(text, &i) : text[i];
        }
        if (quoted && i == text.size())
            Reject("the closing quotation mark is missing");
        words_.push_back(word);
        quoted_.push_back(quoted);
        *at = i + (quoted ? 1 : 0);
    }

    char ReadEscape(const std::string &text, size_t *at) const
    {
        const std::string rest = text.substr(*at + 1, 3);

        if (rest[0] == '"' || rest[0] == '\\')
            return text[++*at];
        if (rest.size() < 3 || rest[0] != 'x' ||
            rest.find_first_not_of("0123456789abcdef", 1) != rest.npos)
            Reject("invalid escape sequence; use \\\", \\\\ or a byte such as "
                   "\\x0a");
        *at += 3;
        return FromHexDigits(rest.substr(1))[0];
    }

    // Parses a decimal integer. Returns nullopt on overflow, or if the word
    // contains anything other than digits.
    static std::optional<uint64_t> ParseUnsigned(const std::string &word)
    {
        uint64_t value = 0;

        for (const char c : word) {
            const uint64_t digit = static_cast<uint64_t>(c - '0');

            if (!IsDigit(c) || value > (UINT64_MAX - digit) / 10)
                return std::nullopt;
            value = value * 10 + digit;
        }
        return word.empty() ? std::nullopt : std::optional<uint64_t>(value);
    }
};

// Parses a client operation, `expect`, `show`, `wait`, `settle` or `load`. For
// any other command, returns nullopt without consuming a word.
std::optional<ScenarioStep> ParseStep(LineReader &in);

} // namespace judge
