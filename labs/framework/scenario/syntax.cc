#include "scenario/syntax.h"

#include "judge/support/contract.h"
#include "judge/support/format.h"
#include "judge/support/regex.h"
#include "scenario/message_pattern.h"

#include <algorithm>
#include <cstdlib>
#include <set>
#include <sstream>

namespace judge
{
namespace
{

// Compiles elements up to the end of the text or of the enclosing clause.
Syntax CompileElements(const std::string &text, size_t *at)
{
    Syntax syntax;

    while ((*at = text.find_first_not_of(' ', *at)) != text.npos &&
           text[*at] != ']') {
        SyntaxElement &element = syntax.emplace_back();

        if (text[*at] == '[') {
            ++*at;
            element.clause = CompileElements(text, at);
            ++*at;
            continue;
        }
        const size_t end = text.find_first_of(" ]", *at);
        const std::string word = text.substr(*at, end - *at);
        std::istringstream choices(word);

        *at = end;
        if (word[0] < 'a')
            element.argument = word;
        else
            for (std::string keyword; std::getline(choices, keyword, '|');)
                element.keywords.push_back(keyword);
    }
    return syntax;
}

class SyntaxMatcher
{
  public:
    SyntaxMatcher(bool takes_duration, LineReader &in, NemesisLine &line)
        : takes_duration_(takes_duration), in_(in), line_(line)
    {
    }

    void Match(const Syntax &syntax)
    {
        for (auto next = syntax.begin(); next != syntax.end();) {
            if (!next->clause.empty()) {
                next = MatchClauses(next, syntax.end());
            } else if (!next->keywords.empty()) {
                MatchKeyword(next++->keywords);
            } else {
                MatchArgument(next++->argument);
                MatchDuration();
            }
        }
        MatchDuration(); // the syntax may end with a keyword
    }

  private:
    using Iterator = Syntax::const_iterator;

    // Matches adjacent clauses in any order. Returns the element after them.
    Iterator MatchClauses(Iterator first, Iterator end)
    {
        std::set<Iterator> used;
        Iterator next = first;

        while (next != end && !next->clause.empty()) {
            if (IsAt(next->clause.front()) && used.insert(next).second) {
                Match(next->clause);
                next = first;
            } else {
                ++next;
            }
        }
        return next;
    }

    bool IsAt(const SyntaxElement &element) const
    {
        for (const std::string &keyword : element.keywords)
            if (in_.Is(keyword))
                return true;
        return element.keywords.empty() && !in_.Ended();
    }

    void MatchKeyword(const std::vector<std::string> &keywords)
    {
        std::string expected;

        for (const std::string &keyword : keywords) {
            if (in_.Take(keyword)) {
                keyword_ = keyword;
                line_.keywords[keyword] = 0;
                return;
            }
            expected += (expected.empty() ? "'" : " or '") + keyword + "'";
        }
        in_.RejectNext(expected);
    }

    void MatchDuration()
    {
        while (takes_duration_ && in_.Take("for")) {
            if (line_.for_us)
                in_.Reject("the fault already has a duration");
            line_.for_us = in_.Time();
        }
    }

    void MatchArgument(const std::string &name)
    {
        if (name == "KEY")
            line_.key = Key();
        else if (name == "VALUE")
            line_.value = Value();
        else if (name == "NODE" && IsAtSelector())
            line_.node_selectors[keyword_] = in_.Next();
        else if (name == "NODE")
            line_.keywords[keyword_] = NoteNode(in_.Node());
        else if (name == "NODES")
            line_.nodes = Nodes();
        else if (name == "OTHERS")
            line_.others = OtherNodes();
        else if (name == "MS")
            line_.keywords[keyword_] = static_cast<int64_t>(in_.Time());
        else if (name == "FILE")
            line_.words.push_back(Path());
        else if (name == "WORD")
            line_.words.push_back(Word("another word"));
        else if (name == "WORDS")
            MatchRest("more words");
        else if (name == "MESSAGE")
            MatchMessage();
        else if (name == "RESULT")
            MatchResult();
        else
            line_.keywords[keyword_] = in_.Number(
                std::stoll(name), std::stoll(name.substr(name.find("..") + 2)));
    }

    std::string Word(const std::string &description)
    {
        if (in_.Ended())
            in_.RejectNext(description);
        return in_.Next();
    }

    void MatchRest(const std::string &description)
    {
        do
            line_.words.push_back(Word(description));
        while (!in_.Ended());
    }

    void MatchResult()
    {
        for (const char *outcome : kOutcomes) {
            // "expect OK tea" lists two values, but "expect ok tea" is invalid.
            if (in_.Is(outcome) &&
                (in_.Peek() == outcome || in_.Peek(1).empty())) {
                line_.keywords[outcome] = 0;
                line_.words.push_back(in_.Next());
                return;
            }
        }
        MatchRest("values, ok, nothing, unavailable, refused or unanswered");
    }

    void MatchMessage()
    {
        const long position = std::strtol(in_.Peek().c_str(), nullptr, 10);

        if (in_.Take("all"))
            line_.keywords["all"] = 0;
        else if (position > 0 && in_.Take(OrdinalWord(size_t(position))))
            line_.keywords["nth"] = position;
        if (!in_.Ended() && !in_.Is("from") && !in_.Is("to") &&
            !in_.Is("key") && !in_.Is("by") && !IsAtSelector())
            MatchKind();
        while (IsAtSelector())
            line_.message_numbers.push_back(in_.Next());
    }

    void MatchKind()
    {
        for (const std::string &kind : KindWords())
            if (in_.Take(kind))
                return line_.words.push_back(kind);
        in_.RejectNext("a kind of message, as listed by 'messages'");
    }

    // Returns whether the next word has the form name=value.
    bool IsAtSelector() const
    {
        return !judge::Match(in_.Peek(), "^[a-z][a-z0-9_]*=.").empty();
    }

    std::string Key()
    {
        std::string key = Word("a key");

        if (key.empty() || key.size() > KEY_SIZE_MAX)
            in_.Reject(Format("a key must have 1 to {} bytes", KEY_SIZE_MAX));
        return key;
    }

    std::string Value()
    {
        if (in_.Is("at") && in_.AtNode(1))
            in_.RejectNext("a value");
        return Word("a value");
    }

    std::string Path()
    {
        const char *const home = std::getenv("HOME");
        std::string path = in_.Peek();

        if (path.empty() || path == "~" || path.back() == '/')
            in_.RejectNext("a file name");
        in_.Next();
        for (const std::string prefix : {"~/", "$HOME/"})
            if (path.starts_with(prefix) && home != nullptr)
                return home + path.substr(prefix.size() - 1);
        if (path[0] == '~' || path[0] == '$')
            in_.Reject("cannot expand " + QuoteWord(path) +
                       ", so write the path in full");
        return path;
    }

    uint32_t NoteNode(uint32_t node)
    {
        line_.highest_node = std::max(line_.highest_node, node);
        return node;
    }

    NemesisNodes Nodes()
    {
        if (in_.Take("all"))
            return {NemesisNodes::Who::All, {}};
        if (in_.Take("any"))
            return {NemesisNodes::Who::Any, {}};
        if (in_.Take("each")) {
            if (line_.every_us == 0)
                in_.Reject("'each' selects the nodes in turn, so it requires "
                           "'every'; use 'all' or node numbers");
            return {NemesisNodes::Who::Each, {}};
        }
        if (IsAtSelector())
            return {NemesisNodes::Who::Matching, {}, in_.Next()};
        if (!in_.AtNode())
            in_.RejectNext("node numbers, 'any' or 'all'");
        const std::vector<uint32_t> listed = in_.Nodes();

        NoteNode(*std::ranges::max_element(listed));
        return {NemesisNodes::Who::Listed, listed};
    }

    NemesisNodes OtherNodes()
    {
        if (in_.Take("others"))
            return {NemesisNodes::Who::Others, {}};
        NemesisNodes others = Nodes();
        const std::set<uint32_t> listed(others.listed.begin(),
                                        others.listed.end());

        for (const uint32_t node : line_.nodes.listed)
            if (listed.contains(node))
                in_.Reject(Format("node {} is on both sides", node));
        return others;
    }

    const bool takes_duration_;
    LineReader &in_;
    NemesisLine &line_;
    std::string keyword_; // the most recently matched keyword
};

} // namespace

Syntax CompileSyntax(const std::string &text)
{
    size_t at = 0;

    return CompileElements(text, &at);
}

std::vector<std::string> FirstKeywords(const Syntax &syntax)
{
    std::vector<std::string> keywords = syntax.front().keywords;

    if (keywords.empty())
        for (const SyntaxElement &element : syntax)
            keywords.push_back(FirstKeywords(element.clause).front());
    return keywords;
}

std::vector<std::string> AllKeywords(const Syntax &syntax)
{
    std::vector<std::string> all;

    for (const SyntaxElement &element : syntax) {
        const std::vector<std::string> nested = AllKeywords(element.clause);

        all.insert(all.end(), element.keywords.begin(), element.keywords.end());
        all.insert(all.end(), nested.begin(), nested.end());
        if (element.argument == "RESULT")
            all.insert(all.end(), std::begin(kOutcomes), std::end(kOutcomes));
        if (element.argument == "NODES")
            all.insert(all.end(), {"all", "any"});
        if (element.argument == "MESSAGE")
            for (const std::string &kind : KindWords())
                all.push_back(kind);
        if (element.argument == "OTHERS")
            all.push_back("others");
    }
    return all;
}

void MatchSyntax(const Syntax &syntax, bool takes_duration, LineReader &in,
                 NemesisLine *line)
{
    SyntaxMatcher(takes_duration, in, *line).Match(syntax);
    if (!in.Ended())
        in.Reject("unexpected word " + QuoteWord(in.Peek()) +
                  (line->key.empty()
                       ? ""
                       : " (a key or value with spaces needs quotes)"));
}

} // namespace judge
