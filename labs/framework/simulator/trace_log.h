// trace_log.h: writes the trace of a run, in the format that
// labs/framework/trace/schema.md specifies.
#pragma once

#include "judge/support/contract.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace judge
{

class TraceLog
{
  public:
    // A builder for one line of the trace. The destructor terminates the line.
    class Line
    {
      public:
        Line(std::string *text) : text_(text)
        {
        }
        Line(const Line &) = delete;
        Line &operator=(const Line &) = delete;
        ~Line()
        {
            if (text_ != nullptr)
                *text_ += "}\n";
        }
        Line &Number(const char *name, uint64_t value);
        Line &Signed(const char *name, int64_t value);
        // Adds a string field after escaping and truncating it with TraceBytes.
        Line &Text(const char *name, std::string_view value);
        // Adds a string field without truncating it.
        Line &Whole(const char *name, std::string_view value);
        Line &Version(const char *name, const version &value);
        Line &Raw(const char *name, const std::string &json);

      private:
        Line &Name(const char *name);
        std::string *text_;
    };

    // Turns recording on or off. While it is off, events are only counted.
    void Record(bool on)
    {
        on_ = on;
    }
    bool On() const
    {
        return on_;
    }

    // Starts the header line. `head` contains extra JSON members, each preceded
    // by a comma.
    Line Begin(const std::string &head);
    Line Event(const char *kind, uint64_t time_us);
    Line Event(const char *kind, uint64_t time_us, node_id node);

    // Logs a line of the student's debug output as a note. Once the debug
    // output exceeds kMaxDebugBytes, further lines are dropped.
    void Debug(uint64_t time_us, node_id node, std::string_view text);

    // Return the size of the trace without debug output. Limits must use these
    // values, so that debug output cannot fail a test.
    uint64_t CountedEvents() const
    {
        return next_ - debug_events_;
    }
    size_t CountedBytes() const
    {
        return text_.size() - debug_bytes_;
    }

    // Returns the number of the next event. Apart from printed output, events
    // are numbered the same way whether or not recording is on.
    uint64_t Next() const
    {
        return next_;
    }

    const std::string &Text() const
    {
        return text_;
    }

  private:
    bool on_ = false;
    uint64_t next_ = 0;
    std::string text_;
    uint64_t debug_events_ = 0;
    size_t debug_bytes_ = 0; // the debug output's share of text_
    size_t debug_cost_ = 0; // an estimate that is also kept while not recording
};

// The limit on the debug output in the trace of one simulated run or real node.
constexpr size_t kMaxDebugBytes = 4 << 20;
// The approximate size of a note in a trace, excluding its text.
constexpr size_t kNoteOverhead = 64;
constexpr char kDebugOmitted[] = "(further debug output is omitted)";

// Formats bytes for a trace. Backslashes and non-printable bytes are escaped as
// \xNN, and the input is truncated to 60 bytes.
std::string TraceBytes(std::string_view bytes);
// Like TraceBytes, but without truncation.
std::string TraceNote(std::string_view bytes);

// Splits the output of one handler into at most 20 notes, one per line. Each
// note starts with kPrints (trace/format.h).
std::vector<std::string> PrintedNotes(const std::string &printed);

// Returns `text` as a JSON string literal, including the quotes.
std::string JsonString(std::string_view text);

} // namespace judge
