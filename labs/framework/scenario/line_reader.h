// line_reader.h: splits one line of a script (fault_script.h) into words, and
// parses numbers.
#pragma once

#include "scenario/script_types.h"

namespace judge
{

constexpr uint64_t kMicrosPerMs = 1000;
constexpr uint32_t kMaxNodeId = 1000;

// Quotes a word for an error message. Truncates a long word, and escapes
// control characters.
std::string QuoteWord(const std::string &word);

// Converts the ASCII letters of a word to lower case.
std::string FoldCase(std::string word);

// Removes surrounding spaces, and the "> " of a line copied from a transcript.
std::string WithoutPrompt(const std::string &text);

// Parses a decimal integer. Returns nullopt on overflow, or if the word
// contains anything other than digits.
std::optional<uint64_t> ParseDecimal(const std::string &word);

// A cursor over the words of one line. Errors are thrown as NemesisError.
class LineReader
{
  public:
    // `file` is empty for a line that was typed at the prompt.
    LineReader(std::string file, size_t number, const std::string &text);

    [[noreturn]] void Reject(const std::string &message) const;
    // Throws an error of the form "expected X, not Y" for the next word.
    [[noreturn]] void RejectNext(const std::string &expected) const;

    bool Ended() const
    {
        return at_ == words_.size();
    }
    size_t Position() const
    {
        return at_;
    }
    void Seek(size_t position)
    {
        at_ = position;
    }

    // Returns whether the next word, or the word `ahead` positions after it, is
    // the given keyword, ignoring case. A quoted word is never a keyword.
    bool Is(const std::string &keyword, size_t ahead = 0) const;
    bool Take(const std::string &keyword);
    std::string Peek(size_t ahead = 0) const; // empty after the last word
    std::string Next();

    int64_t Number(int64_t min, int64_t max);
    // A node is written as "2", "n2" or "node 2".
    bool AtNode(size_t ahead = 0) const;
    uint32_t Node();
    std::vector<uint32_t> Nodes(); // separated by spaces or commas
    // Parses a time in milliseconds, and returns it in microseconds. If
    // `events` is not null, the time may have a suffix such as "+3", and the
    // number in the suffix is stored in `*events`.
    uint64_t Time(uint64_t *events = nullptr);

  private:
    struct Word {
        std::string text;
        bool quoted;
    };

    // These read from offset `*at` of the line, and advance the offset.
    Word ReadWord(const std::string &text, size_t *at) const;
    std::string ReadDoubleQuoted(const std::string &text, size_t *at) const;
    char ReadEscape(const std::string &text, size_t *at) const;

    uint32_t NodeNamed(const std::string &name) const;

    std::string file_;
    size_t number_;
    std::vector<Word> words_;
    size_t at_ = 0;
};

} // namespace judge
