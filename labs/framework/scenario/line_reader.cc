#include "scenario/line_reader.h"

#include "judge/support/bytes.h"
#include "judge/support/format.h"
#include "judge/support/printable.h"

#include <charconv>
#include <sstream>
#include <string_view>

namespace judge
{
namespace
{

// Text that is copied from a PDF or a word processor can contain no-break
// spaces and curly quotes.
constexpr std::string_view kWordSeparators[] = {
    " ", "\t", "\r", "\n", "\v", "\f", "\u00a0", "\u2009", "\u202f", "\u3000"};
constexpr std::pair<std::string_view, std::string_view> kLiteralQuotes[] = {
    {"'", "'"},
    {"\u2018", "\u2019"},
    {"\u201c", "\u201d"},
    {"\u201e", "\u201c"}};

size_t SkipSeparators(const std::string &text, size_t at)
{
    for (size_t start = text.npos; start != at;) {
        start = at;
        for (const std::string_view space : kWordSeparators)
            if (text.compare(at, space.size(), space) == 0)
                at += space.size();
    }
    return at;
}

bool IsWordEnd(const std::string &text, size_t at)
{
    return at == text.size() || text[at] == '#' ||
           SkipSeparators(text, at) > at;
}

std::string WithoutNodePrefix(const std::string &name)
{
    return name.substr(name[0] == 'n' || name[0] == 'N' ? 1 : 0);
}

} // namespace

std::string QuoteWord(const std::string &word)
{
    constexpr size_t kMaxBytes = 40;

    return "'" + Printable(Utf8Prefix(word, kMaxBytes)) +
           (word.size() > kMaxBytes ? "...'" : "'");
}

std::string FoldCase(std::string word)
{
    for (char &c : word)
        if (c >= 'A' && c <= 'Z')
            c += 'a' - 'A';
    return word;
}

std::string WithoutPrompt(const std::string &text)
{
    size_t start = SkipSeparators(text, 0);

    while (text[start] == '>')
        start = SkipSeparators(text, start + 1);
    const std::string rest = text.substr(start);
    return rest.substr(0, rest.find_last_not_of(" \t\r") + 1);
}

std::optional<uint64_t> ParseDecimal(const std::string &word)
{
    const char *const end = word.data() + word.size();
    uint64_t value = 0;
    const auto result = std::from_chars(word.data(), end, value);

    if (result.ec != std::errc() || result.ptr != end)
        return std::nullopt;
    return value;
}

// ---- Splitting ----

LineReader::LineReader(std::string file, size_t number, const std::string &text)
    : file_(std::move(file)), number_(number)
{
    for (size_t at = SkipSeparators(text, 0); !IsWordEnd(text, at);
         at = SkipSeparators(text, at))
        words_.push_back(ReadWord(text, &at));
}

LineReader::Word LineReader::ReadWord(const std::string &text, size_t *at) const
{
    const size_t start = *at;

    if (text[start] == '"')
        return {ReadDoubleQuoted(text, at), true};
    for (const auto &[open, close] : kLiteralQuotes) {
        if (text.compare(start, open.size(), open) != 0)
            continue;
        const size_t first = start + open.size();
        const size_t end = text.find(close, first);

        // An unpaired quote is an apostrophe, as in 'tis.
        if (end != text.npos && IsWordEnd(text, end + close.size())) {
            *at = end + close.size();
            return {text.substr(first, end - first), true};
        }
    }
    while (!IsWordEnd(text, *at))
        ++*at;
    return {text.substr(start, *at - start), false};
}

std::string LineReader::ReadDoubleQuoted(const std::string &text,
                                         size_t *at) const
{
    std::string word;

    for (++*at; *at < text.size() && text[*at] != '"'; ++*at)
        word += text[*at] == '\\' ? ReadEscape(text, at) : text[*at];
    if (*at == text.size())
        Reject("the closing quotation mark is missing");
    ++*at;
    return word;
}

char LineReader::ReadEscape(const std::string &text, size_t *at) const
{
    const std::string rest = FoldCase(text.substr(*at + 1, 3));

    if (rest[0] == '"' || rest[0] == '\\')
        return text[++*at];
    if (rest.size() < 3 || rest[0] != 'x' ||
        rest.find_first_not_of("0123456789abcdef", 1) != rest.npos)
        Reject("invalid escape sequence; use \\\", \\\\ or a byte such as "
               "\\x0a");
    *at += 3;
    return FromHexDigits(rest.substr(1))[0];
}

// ---- Words ----

void LineReader::Reject(const std::string &message) const
{
    if (file_.empty())
        throw NemesisError(message);
    throw NemesisError(Format("{}:{}: {}", file_, number_, message));
}

void LineReader::RejectNext(const std::string &expected) const
{
    Reject("expected " + expected +
           (at_ > 0 ? " after " + QuoteWord(words_[at_ - 1].text) : "") +
           (Ended() ? "" : ", not " + QuoteWord(Peek())));
}

bool LineReader::Is(const std::string &keyword, size_t ahead) const
{
    const size_t at = at_ + ahead;

    return at < words_.size() && !words_[at].quoted &&
           words_[at].text.size() == keyword.size() &&
           FoldCase(words_[at].text) == keyword;
}

bool LineReader::Take(const std::string &keyword)
{
    if (!Is(keyword))
        return false;
    at_++;
    return true;
}

std::string LineReader::Peek(size_t ahead) const
{
    return at_ + ahead < words_.size() ? words_[at_ + ahead].text : "";
}

std::string LineReader::Next()
{
    return words_.at(at_++).text;
}

// ---- Numbers ----

int64_t LineReader::Number(int64_t min, int64_t max)
{
    const std::string word = Peek();
    const char *const end = word.data() + word.size();
    int64_t value = 0;
    const auto result = std::from_chars(word.data(), end, value);

    if (result.ec != std::errc() || result.ptr != end || value < min ||
        value > max)
        RejectNext(Format("a number from {} to {}", min, max));
    at_++;
    return value;
}

bool LineReader::AtNode(size_t ahead) const
{
    const char first =
        WithoutNodePrefix(Peek(ahead + (Is("node", ahead) ? 1 : 0)))[0];

    return first >= '0' && first <= '9';
}

uint32_t LineReader::NodeNamed(const std::string &name) const
{
    const uint64_t node = ParseDecimal(WithoutNodePrefix(name)).value_or(0);

    if (node < 1 || node > kMaxNodeId)
        RejectNext(Format("a node number from 1 to {}", kMaxNodeId));
    return static_cast<uint32_t>(node);
}

uint32_t LineReader::Node()
{
    Take("node");
    const uint32_t node = NodeNamed(Peek());

    at_++;
    return node;
}

std::vector<uint32_t> LineReader::Nodes()
{
    std::vector<uint32_t> nodes;

    for (; AtNode(); at_++) {
        Take("node");
        std::istringstream names(Peek());

        for (std::string name; std::getline(names, name, ',');)
            nodes.push_back(NodeNamed(name));
    }
    return nodes;
}

uint64_t LineReader::Time(uint64_t *events)
{
    std::string word = FoldCase(Peek());

    if (word.size() > 2 && word.substr(word.size() - 2) == "ms")
        word.resize(word.size() - 2);
    const size_t plus = events != nullptr ? word.find('+') : word.npos;
    const std::string ms = word.substr(0, plus);
    const size_t dot = ms.find('.');
    const auto whole = ParseDecimal(ms.substr(0, dot));
    const auto after =
        ParseDecimal(plus == word.npos ? "0" : word.substr(plus + 1));
    std::string part = dot == ms.npos ? "0" : ms.substr(dot + 1);

    part.resize(part.empty() || part.size() > 3 ? 0 : 3, '0');
    const auto rest = ParseDecimal(part);
    if (!whole || !rest || !after)
        RejectNext("a time in milliseconds");
    if (*whole > kMaxFaultPhaseMs || (*whole == kMaxFaultPhaseMs && *rest > 0))
        RejectNext(Format("at most {} ms", kMaxFaultPhaseMs));
    at_++;
    Take("ms");
    if (events != nullptr)
        *events = *after;
    return *whole * kMicrosPerMs + *rest;
}

} // namespace judge
