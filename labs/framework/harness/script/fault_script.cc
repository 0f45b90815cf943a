#include "harness/script/fault_script.h"

#include "harness/base/lab_file.h"
#include "harness/script/line_reader.h"

#include <algorithm>
#include <fstream>
#include <iterator>
#include <sstream>
#include <utility>

namespace judge
{
namespace
{

constexpr size_t kMaxScriptBytes = 1 << 20;
constexpr size_t kMaxScriptActions = 100 * 1000; // including repetitions

const char *const kStrikeNames[] = {"crash", "cut",  "one-way",
                                    "pause", "slow", "skew"};

std::string VerbNames()
{
    std::string names;

    for (const NemesisVerb &verb : NemesisVerbs())
        names += std::string(verb.name) + ", ";
    return names;
}

class Parser
{
  public:
    explicit Parser(const std::string &file)
    {
        script_.file = file;
    }

    void Line(size_t number, const std::string &text)
    {
        LineReader in(script_.file, number, text);
        NemesisLine line;

        if (in.Ended())
            return;
        line.number = number;
        line.text = text.substr(0, text.find_last_not_of(" \t\r") + 1);
        line.text.erase(0, line.text.find_first_not_of(" \t"));
        if (in.Take("drawn")) {
            Drawn(in);
        } else if (in.Take("cluster")) {
            Cluster(in);
        } else if (in.Take("at")) {
            line.at_us = in.Time("at", &line.after_events);
            Act(in, line);
        } else if (in.Take("every")) {
            line.every_us = in.Time("every");
            if (line.every_us < kMicrosPerMs)
                in.Reject("the interval of 'every' must be at least 1 ms");
            if (!in.Take("from"))
                in.Reject(
                    "expected 'from' after the interval of 'every', not " +
                    in.DescribeNext() + "; for example: '" + kEveryExample +
                    "'");
            Window(in, line);
            Act(in, line);
        } else if (in.Take("from")) {
            Window(in, line);
            if (in.Is("lose") || in.Is("copy") || in.Is("delay") ||
                in.Is("jitter"))
                Chances(in, line);
            else if (in.Take("strike"))
                Strikes(in, line);
            else
                TimedFault(in, line);
        } else if (in.Is("lose") || in.Is("copy") || in.Is("delay")) {
            Message(in);
        } else {
            line.scheduled = false;
            Act(in, line);
        }
    }

    Nemesis Done()
    {
        return std::move(script_);
    }

  private:
    static constexpr const char *kEveryExample =
        "every 400 from 0 to 4000 crash each for 200";
    static constexpr const char *kMessageFaultsExample =
        "from 0 to 900 lose 30 copy 10 delay 50 by 200 jitter 10";

    Nemesis script_;
    size_t actions_ = 0;

    static void Window(LineReader &in, NemesisLine &line)
    {
        line.at_us = in.Time("from");
        if (!in.Take("to"))
            in.Reject("expected 'to' after the start time, not " +
                      in.DescribeNext() + "; for example: 'from 0 to 900'");
        line.until_us = in.Time("to");
        if (line.until_us <= line.at_us)
            in.Reject("'from " + NemesisMs(line.at_us) + " to " +
                      NemesisMs(line.until_us) +
                      "' is an empty interval; the end time must be later "
                      "than the start time");
    }

    static NemesisNodes Nodes(LineReader &in, const std::string &before,
                              const NemesisLine &line, bool other_side)
    {
        NemesisNodes nodes;

        if (in.Take("all"))
            nodes.who = NemesisNodes::Who::All;
        else if (in.Take("any"))
            nodes.who = NemesisNodes::Who::Any;
        else if (line.every_us > 0 && in.Take("each"))
            nodes.who = NemesisNodes::Who::Each;
        else if (other_side && in.Take("others"))
            nodes.who = NemesisNodes::Who::Others;
        else if (in.Is("each"))
            in.Reject("'each' selects the nodes in turn, so it requires "
                      "'every'; use 'all' to select all nodes at once");
        else if (!in.AtNumber())
            in.Reject(
                std::string("expected node numbers, ") +
                (other_side ? "'any', 'all' or 'others'" : "'any' or 'all'") +
                " after '" + before + "', not " + in.DescribeNext());
        while (nodes.who == NemesisNodes::Who::Listed && in.AtNumber())
            nodes.listed.push_back(
                static_cast<uint32_t>(in.Number(before, 1, kMaxNodeId)));
        return nodes;
    }

    void Act(LineReader &in, NemesisLine line)
    {
        const auto &verbs = NemesisVerbs();
        const auto verb =
            std::find_if(verbs.begin(), verbs.end(),
                         [&in](const auto &each) { return in.Is(each.name); });

        if (verb != verbs.end()) {
            in.Next();
            line.verb = &*verb;
            if (line.verb->name != std::string("heal"))
                line.nodes = Nodes(in, verb->name, line, false);
            if (verb->affects_links)
                OtherSide(in, line);
            Clauses(in, line);
        } else if (const auto step = ParseStep(in)) {
            line.kind = NemesisLine::Kind::Step;
            line.step = *step;
        } else if (in.AtPrompt()) {
            in.Reject("expected a command, not " + in.DescribeNext() +
                      "; type help for the list. A client's name must be "
                      "followed by put or get");
        } else {
            in.Reject("expected a command, not " + in.DescribeNext() +
                      "; the commands are put, get, expect, show, " +
                      VerbNames() + "wait, settle and load");
        }
        if (line.for_us && (line.verb == nullptr || line.verb->repairs))
            in.Reject("only a fault can have a duration; use 'at' with a "
                      "single time");
        if (line.scheduled && line.kind == NemesisLine::Kind::Step &&
            (line.step.kind == ScenarioStep::Kind::Wait ||
             line.step.kind == ScenarioStep::Kind::Settle))
            in.Reject(
                "'wait' and 'settle' cannot be scheduled; remove the time");
        actions_ += line.every_us == 0
                        ? 1
                        : 1 + (line.until_us - line.at_us) / line.every_us;
        if (actions_ > kMaxScriptActions)
            in.Reject("the script has more than " +
                      std::to_string(kMaxScriptActions) +
                      " actions, including repetitions");
        script_.lines.push_back(std::move(line));
    }

    // Parses a fault with an interval. "from 100 to 300 pause 2" is equivalent
    // to "at 100 pause 2 for 200".
    void TimedFault(LineReader &in, NemesisLine line)
    {
        line.for_us = line.until_us - line.at_us;
        line.until_us = 0;
        Act(in, std::move(line));
    }

    static void OtherSide(LineReader &in, NemesisLine &line)
    {
        const std::string verb = line.verb->name;

        line.one_way = in.Is("to");
        if (!in.Take("from") && !in.Take("to"))
            in.Reject("expected 'from' (both ways) or 'to' (one way) after the "
                      "nodes of '" +
                      verb + "', not " + in.DescribeNext() +
                      "; for example: '" + line.verb->example + "'");
        line.others = Nodes(in, line.one_way ? "to" : "from", line, true);
        for (const uint32_t node : line.nodes.listed)
            if (std::count(line.others.listed.begin(), line.others.listed.end(),
                           node) > 0)
                in.Reject("node " + std::to_string(node) +
                          " is on both sides of the cut; remove it from one "
                          "side");
    }

    static void Clauses(LineReader &in, NemesisLine &line)
    {
        const NemesisVerb &verb = *line.verb;
        const bool takes_by = verb.by_min != 0 || verb.by_max != 0;
        bool by = false, keep = false;
        const auto once = [&in](bool seen, const char *word) {
            if (seen)
                in.Reject("'" + std::string(word) + "' appears more than once");
        };

        for (;;) {
            if (in.Take("for")) {
                once(line.for_us.has_value(), "for");
                line.for_us = in.Time("for");
            } else if (takes_by && in.Take("by")) {
                once(by, "by");
                by = true;
                line.by = in.Signed("by", verb.by_min, verb.by_max);
            } else if (verb.can_interrupt_handler && in.Take("after")) {
                once(line.after.has_value(), "after");
                line.after = in.Number("after", 0, 1000 * 1000);
            } else if (verb.can_interrupt_handler && in.Take("keep")) {
                once(keep, "keep");
                keep = true;
                line.keep = in.Number("keep", 0, 1000 * 1000);
            } else {
                break;
            }
        }
        in.ExpectEnd("An example of '" + std::string(verb.name) + "' is '" +
                     verb.example + "'");
        if (takes_by && !by)
            in.Reject("'" + std::string(verb.name) +
                      "' needs 'by' and a number; for example: '" +
                      verb.example + "'");
    }

    // Rejects a line whose interval overlaps that of an earlier line of the
    // same kind, because their probabilities would conflict.
    void RejectOverlap(LineReader &in, const NemesisLine &line)
    {
        for (const NemesisLine &other : script_.lines)
            if (other.kind == line.kind && other.at_us < line.until_us &&
                line.at_us < other.until_us)
                in.Reject("this interval overlaps that of line " +
                          std::to_string(other.number) +
                          ", which sets the same kind of faults; make one "
                          "interval start where the other ends");
    }

    void Chances(LineReader &in, NemesisLine line)
    {
        std::map<std::string, bool> seen;

        line.kind = NemesisLine::Kind::Chances;
        while (!in.Ended()) {
            const std::string word = in.Next();

            if (word != "lose" && word != "copy" && word != "delay" &&
                word != "jitter")
                in.Reject(QuoteWord(word) +
                          " is not a message fault; use lose, copy, delay or "
                          "jitter, as in '" +
                          kMessageFaultsExample + "'");
            if (std::exchange(seen[word], true))
                in.Reject("'" + word + "' appears more than once");
            if (word == "jitter") {
                line.jitter_us = in.Time("jitter");
                continue;
            }
            const auto chance = static_cast<uint32_t>(in.Number(word, 0, 1000));
            (word == "lose"   ? line.lose
             : word == "copy" ? line.copy
                              : line.delay) = chance;
            if (word != "lose" && in.Take("by"))
                line.delay_by_ms = in.Number("by", 1, kMaxFaultPhaseMs);
        }
        if (line.lose + line.copy + line.delay > 1000)
            in.Reject("lose, copy and delay are counts per 1,000 messages, but "
                      "they add up to " +
                      std::to_string(line.lose + line.copy + line.delay));
        RejectOverlap(in, line);
        script_.lines.push_back(std::move(line));
    }

    void Strikes(LineReader &in, NemesisLine line)
    {
        line.kind = NemesisLine::Kind::Strikes;
        line.strike = static_cast<uint32_t>(in.Number("strike", 1, 1000));
        do {
            size_t i = 0;

            while (i < std::size(kStrikeNames) && !in.Is(kStrikeNames[i]))
                i++;
            if (i == std::size(kStrikeNames))
                in.Reject("expected crash, cut, one-way, pause, slow or skew "
                          "after the probability of 'strike', not " +
                          in.DescribeNext());
            in.Next();
            line.strikes.push_back(static_cast<NemesisStrike>(i));
        } while (!in.Ended());
        RejectOverlap(in, line);
        script_.lines.push_back(std::move(line));
    }

    void Message(LineReader &in)
    {
        const std::string verb = in.Next();

        if (!in.Take("message"))
            in.Reject("expected 'message' and a message number from the trace "
                      "after '" +
                      verb +
                      "'; for random message faults, write a line such as '" +
                      kMessageFaultsExample + "'");
        const uint64_t number = in.Number("message", 1, UINT32_MAX);
        MessageFaults &message = script_.messages[number];
        if (verb == "lose") {
            message.lost = true;
        } else {
            if (!in.Take("by"))
                in.Reject("'" + verb +
                          "' needs 'by' and a time in milliseconds; for "
                          "example: '" +
                          verb + " message " + std::to_string(number) +
                          " by 30'");
            const uint64_t us = in.Time("by");
            if (verb == "copy")
                message.copied_us = us;
            else
                message.late_us = us;
        }
        in.ExpectEnd("Use a separate line for each message fault");
    }

    void Cluster(LineReader &in)
    {
        if (!script_.lines.empty())
            in.Reject("the 'cluster' line must come before all commands");
        do {
            const std::string name = in.Ended() ? "" : in.Next();

            if (in.Ended())
                in.Reject("'cluster' takes names and values; for example: "
                          "'cluster program register nodes 3 r 1'");
            script_.cluster.emplace_back(name, in.Next());
        } while (!in.Ended());
    }

    void Drawn(LineReader &in)
    {
        if (in.Ended() || in.AtNumber())
            in.Reject("'drawn' needs a test name, such as "
                      "Store.NoLostWritesUnderCrashes, followed by numbers");
        std::vector<uint64_t> &numbers = script_.drawn[in.Next()];
        while (!in.Ended()) {
            numbers.push_back(in.Number("drawn", 0, UINT64_MAX));
            if (numbers.size() > kMaxScriptActions)
                in.Reject("'drawn' lists too many numbers for one test");
        }
    }
};

std::shared_ptr<const Nemesis> loaded_script;

// Removes a byte order mark, and converts CR LF and CR to LF.
std::string WithUnixLines(const std::string &text)
{
    std::string converted;

    for (size_t i = text.rfind("\xef\xbb\xbf", 0) == 0 ? 3 : 0; i < text.size();
         i++)
        if (text.compare(i, 2, "\r\n") != 0)
            converted += text[i] == '\r' ? '\n' : text[i];
    return converted;
}

} // namespace

const std::vector<NemesisVerb> &NemesisVerbs()
{
    static const std::vector<NemesisVerb> verbs = {
        {"crash", false, 0, 0, true, "at 120 crash 3 for 200"},
        {"cut", true, 0, 0, false, "at 300 cut 1 2 from 3 4 5 for 150"},
        {"pause", false, 0, 0, false, "at 400 pause 2 for 100"},
        {"slow", false, 1, 1000, false, "at 500 slow 4 by 10 for 300"},
        {"skew", false, -1000, 2000, false, "at 600 skew 3 by -500"},
        {"wipe", false, 0, 0, false, "at 700 wipe 5"},
        {"fill", false, 0, 0, false, "at 700 fill 5 for 100"},
        {"fail", false, 0, 0, false, "at 700 fail 5"},
        {"join", false, 0, 0, false, "at 800 join 5"},
        {"leave", false, 0, 0, false, "at 800 leave 2 for 500"},
        {"restart", false, 0, 0, false, "at 900 restart 3", true},
        {"resume", false, 0, 0, false, "at 900 resume 2", true},
        {"heal", false, 0, 0, false, "at 900 heal", true},
    };

    return verbs;
}

Nemesis ParseNemesis(const std::string &text, const std::string &file)
{
    Parser parser(file);
    std::istringstream in(WithUnixLines(text));
    std::string line;

    if (text.size() > kMaxScriptBytes)
        throw NemesisError(file +
                           ": the file is too large; the limit is 1 MiB");
    if (text.find('\0') != text.npos)
        throw NemesisError(file +
                           ": the file is not plain text; save it as UTF-8");
    for (size_t number = 1; std::getline(in, line); number++)
        parser.Line(number, line);
    return parser.Done();
}

Nemesis ReadNemesis(const std::string &path)
{
    std::ifstream file(path, std::ios::binary);
    std::ostringstream text;

    if (!file || !(text << file.rdbuf()))
        throw NemesisError(path +
                           ": the file cannot be read or is empty; it should "
                           "contain lines such as 'at 120 crash 3 for 200'");
    return ParseNemesis(text.str(), path);
}

void LoadNemesis(const std::string &path)
{
    Nemesis script = ReadNemesis(path);
    const std::string fix =
        "; run this file with: make scenario SCENARIO=" + path;

    for (const NemesisLine &line : script.lines)
        if (line.kind == NemesisLine::Kind::Step || !line.scheduled)
            throw NemesisError(path + ":" + std::to_string(line.number) +
                               ": a test accepts only faults with a time, such "
                               "as 'at 120 crash 3 for 200'" +
                               fix);
    if (!script.cluster.empty())
        throw NemesisError(path +
                           ": a test sets up its own cluster, so it does not "
                           "accept a 'cluster' line" +
                           fix);
    loaded_script = std::make_shared<const Nemesis>(std::move(script));
}

std::shared_ptr<const Nemesis> LoadedFaultScript()
{
    return loaded_script;
}

const std::vector<uint64_t> *RecordedChoices(const std::string &test)
{
    if (loaded_script == nullptr)
        return nullptr;
    for (const std::string &name : NamesOfTest(test))
        if (loaded_script->drawn.count(name) != 0)
            return &loaded_script->drawn.at(name);
    return nullptr;
}

std::string NemesisMs(uint64_t us)
{
    std::string text = std::to_string(us / kMicrosPerMs);

    if (us % kMicrosPerMs == 0)
        return text;
    std::string part =
        std::to_string(kMicrosPerMs + us % kMicrosPerMs).substr(1);
    part.resize(part.find_last_not_of('0') + 1);
    return text + "." + part;
}

} // namespace judge
