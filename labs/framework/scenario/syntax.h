// syntax.h: matches a line against the syntax of a command (commands.def).
//
// A syntax consists of these elements. The last column shows where a
// NemesisLine stores the argument.
//
//     from|to        one of these keywords          Has("from")
//     [at NODE]      an optional clause; adjacent clauses may be in any order
//     1..1000        an integer in that range       Number(preceding keyword)
//     NODE           a node, or a selector such     Number(preceding keyword),
//                    as role=leader                 node_selectors
//     MS             a time, stored in microseconds Number(preceding keyword)
//     NODES, OTHERS  a group of nodes               nodes, others
//     KEY, VALUE     any word                       key, value
//     WORD, WORDS    one word, or all that remain   words
//     FILE           a path, with ~ expanded        words
//     RESULT         values, or one of kOutcomes    words, and Has(outcome)
//     MESSAGE        "all" or "2nd", then a kind,   Has("all"), Number("nth"),
//                    then numbers such as term=5;   words, message_numbers
//                    all are optional
#pragma once

#include "scenario/line_reader.h"

namespace judge
{

// The arguments of `expect` that name an outcome rather than a value.
constexpr const char *kOutcomes[] = {"ok", "nothing", "unavailable", "refused",
                                     "unanswered"};

// Exactly one of the three fields is set.
struct SyntaxElement {
    std::vector<std::string> keywords;
    std::string argument;
    std::vector<SyntaxElement> clause;
};
using Syntax = std::vector<SyntaxElement>;

Syntax CompileSyntax(const std::string &text);

// Returns the keywords that a matching line can start with.
std::vector<std::string> FirstKeywords(const Syntax &syntax);
std::vector<std::string> AllKeywords(const Syntax &syntax);

// Parses the rest of the line into `line`. On a mismatch, throws a NemesisError
// and leaves `in` at the offending word. If `takes_duration` is true, the line
// may also have a `for` clause.
void MatchSyntax(const Syntax &syntax, bool takes_duration, LineReader &in,
                 NemesisLine *line);

} // namespace judge
