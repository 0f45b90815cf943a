#include "harness/script/fault_script.h"

#include "harness/script/line_parser.h"

#include <algorithm>
#include <fstream>
#include <iterator>
#include <sstream>
#include <utility>

namespace judge
{
namespace
{

constexpr size_t kBytesMost = 1 << 20;
constexpr size_t kActsMost = 100 * 1000; // including repetitions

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
            line.at_us = in.Time("at", &line.after_things);
            Act(in, line);
        } else if (in.Take("every")) {
            line.every_us = in.Time("every");
            if (line.every_us < kMsOfUs)
                in.Refuse("'every' takes 1 ms or more");
            if (!in.Take("from"))
                in.Refuse("after 'every' and its time comes 'from', not " +
                          in.Here() + ", for instance '" + kEvery + "'");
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
                Lasting(in, line);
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
    static constexpr const char *kEvery =
        "every 400 from 0 to 4000 crash each for 200";
    static constexpr const char *kChances =
        "from 0 to 900 lose 30 copy 10 delay 50 by 200 jitter 10";

    Nemesis script_;
    size_t acts_ = 0;

    static void Window(LineReader &in, NemesisLine &line)
    {
        line.at_us = in.Time("from");
        if (!in.Take("to"))
            in.Refuse("after 'from' and its time comes 'to', not " + in.Here() +
                      ", for instance 'from 0 to 900'");
        line.until_us = in.Time("to");
        if (line.until_us <= line.at_us)
            in.Refuse("'from " + NemesisMs(line.at_us) + " to " +
                      NemesisMs(line.until_us) +
                      "' ends before it has begun; the later time comes last");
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
            in.Refuse("'each' is one node after the other, which only a line "
                      "with 'every' can mean; for every node at once write "
                      "'all'");
        else if (!in.AtNumber())
            in.Refuse("after '" + before +
                      "' come nodes, by their numbers, or 'any' or 'all'" +
                      (other_side ? " or 'others'" : "") + ", not " +
                      in.Here());
        while (nodes.who == NemesisNodes::Who::Listed && in.AtNumber())
            nodes.listed.push_back(
                static_cast<uint32_t>(in.Number(before, 1, kNodeMost)));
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
            if (verb->of_links)
                OtherSide(in, line);
            Clauses(in, line);
        } else if (const auto step = ParseStep(in)) {
            line.kind = NemesisLine::Kind::Step;
            line.step = *step;
        } else if (in.AtPrompt()) {
            in.Refuse("expected a command, not " + in.Here() +
                      "; type help for the list. A client's name must be "
                      "followed by put or get");
        } else {
            in.Refuse("expected a command, not " + in.Here() +
                      "; there are put, get, "
                      "expect, show, " +
                      VerbNames() + "wait, settle and load");
        }
        if (line.for_us && (line.verb == nullptr || line.verb->repairs))
            in.Refuse("only a fault has a duration; use 'at' and one time");
        if (line.scheduled && line.kind == NemesisLine::Kind::Step &&
            (line.step.kind == ScenarioStep::Kind::Wait ||
             line.step.kind == ScenarioStep::Kind::Settle))
            in.Refuse(
                "'wait' and 'settle' cannot be scheduled; remove the time");
        acts_ += line.every_us == 0
                     ? 1
                     : 1 + (line.until_us - line.at_us) / line.every_us;
        if (acts_ > kActsMost)
            in.Refuse("the script does more than " + std::to_string(kActsMost) +
                      " things, which no run needs");
        script_.lines.push_back(std::move(line));
    }

    // Parses a fault with an interval. "from 100 to 300 pause 2" is equivalent
    // to "at 100 pause 2 for 200".
    void Lasting(LineReader &in, NemesisLine line)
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
            in.Refuse("after '" + verb +
                      "' and its nodes comes 'from' (both ways) or 'to' (one "
                      "way), not " +
                      in.Here() + ", for instance '" + line.verb->example +
                      "'");
        line.others = Nodes(in, line.one_way ? "to" : "from", line, true);
        for (const uint32_t node : line.nodes.listed)
            if (std::count(line.others.listed.begin(), line.others.listed.end(),
                           node) > 0)
                in.Refuse("node " + std::to_string(node) +
                          " stands on both sides; write each node on one");
    }

    static void Clauses(LineReader &in, NemesisLine &line)
    {
        const NemesisVerb &verb = *line.verb;
        const bool takes_by = verb.by_least != 0 || verb.by_most != 0;
        bool by = false, keep = false;
        const auto once = [&in](bool there, const char *word) {
            if (there)
                in.Refuse("how long, or how much? '" + std::string(word) +
                          "' is said twice");
        };

        for (;;) {
            if (in.Take("for")) {
                once(line.for_us.has_value(), "for");
                line.for_us = in.Time("for");
            } else if (takes_by && in.Take("by")) {
                once(by, "by");
                by = true;
                line.by = in.Signed("by", verb.by_least, verb.by_most);
            } else if (verb.in_handlers && in.Take("after")) {
                once(line.after.has_value(), "after");
                line.after = in.Number("after", 0, 1000 * 1000);
            } else if (verb.in_handlers && in.Take("keep")) {
                once(keep, "keep");
                keep = true;
                line.keep = in.Number("keep", 0, 1000 * 1000);
            } else {
                break;
            }
        }
        in.MustEnd("A line with '" + std::string(verb.name) + "' is written '" +
                   verb.example + "'");
        if (takes_by && !by)
            in.Refuse("'" + std::string(verb.name) +
                      "' needs 'by' and a number, for instance '" +
                      verb.example + "'");
    }

    // Rejects a line whose interval overlaps that of an earlier line of the
    // same kind, because their probabilities would conflict.
    void MustBeAlone(LineReader &in, const NemesisLine &line)
    {
        for (const NemesisLine &other : script_.lines)
            if (other.kind == line.kind && other.at_us < line.until_us &&
                line.at_us < other.until_us)
                in.Refuse("its time overlaps that of line " +
                          std::to_string(other.number) +
                          ", which says the like; let one begin where the "
                          "other ends");
    }

    void Chances(LineReader &in, NemesisLine line)
    {
        std::map<std::string, bool> said;

        line.kind = NemesisLine::Kind::Chances;
        while (!in.Ended()) {
            const std::string word = in.Next();

            if (word != "lose" && word != "copy" && word != "delay" &&
                word != "jitter")
                in.Refuse(Said(word) +
                          " is no fault of messages; there are lose, copy, "
                          "delay and jitter, for instance '" +
                          kChances + "'");
            if (std::exchange(said[word], true))
                in.Refuse("'" + word + "' is said twice");
            if (word == "jitter") {
                line.jitter_us = in.Time("jitter");
                continue;
            }
            const auto chance = static_cast<uint32_t>(in.Number(word, 0, 1000));
            (word == "lose"   ? line.lose
             : word == "copy" ? line.copy
                              : line.delay) = chance;
            if (word != "lose" && in.Take("by"))
                line.delay_by_ms = in.Number("by", 1, kFaultsMs);
        }
        if (line.lose + line.copy + line.delay > 1000)
            in.Refuse("lose, copy and delay are of 1,000 messages, and " +
                      std::to_string(line.lose + line.copy + line.delay) +
                      " are more");
        MustBeAlone(in, line);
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
                in.Refuse("after 'strike' and its chance comes the fault: "
                          "crash, cut, one-way, pause, slow or skew, not " +
                          in.Here());
            in.Next();
            line.strikes.push_back(static_cast<NemesisStrike>(i));
        } while (!in.Ended());
        MustBeAlone(in, line);
        script_.lines.push_back(std::move(line));
    }

    void Message(LineReader &in)
    {
        const std::string verb = in.Next();

        if (!in.Take("message"))
            in.Refuse("after '" + verb +
                      "' at the beginning of a line comes 'message' and its "
                      "number on the trace; chances of messages are written '" +
                      kChances + "'");
        const uint64_t which = in.Number("message", 1, UINT32_MAX);
        MessageFaults &message = script_.messages[which];
        if (verb == "lose") {
            message.lost = true;
        } else {
            if (!in.Take("by"))
                in.Refuse("'" + verb +
                          "' needs 'by' and milliseconds, for instance '" +
                          verb + " message " + std::to_string(which) +
                          " by 30'");
            const uint64_t us = in.Time("by");
            if (verb == "copy")
                message.copied_us = us;
            else
                message.late_us = us;
        }
        in.MustEnd("One message is one line");
    }

    void Cluster(LineReader &in)
    {
        if (!script_.lines.empty())
            in.Refuse("the 'cluster' line must come before all commands");
        do {
            const std::string name = in.Ended() ? "" : in.Next();

            if (in.Ended())
                in.Refuse("'cluster' takes names and values, for instance "
                          "'cluster program register nodes 3 r 1'");
            script_.cluster.emplace_back(name, in.Next());
        } while (!in.Ended());
    }

    void Drawn(LineReader &in)
    {
        if (in.Ended() || in.AtNumber())
            in.Refuse("after 'drawn' comes the test that drew, such as "
                      "Store.LosesNothingWhileNodesCrash, then numbers");
        std::vector<uint64_t> &numbers = script_.drawn[in.Next()];
        while (!in.Ended()) {
            numbers.push_back(in.Number("drawn", 0, UINT64_MAX));
            if (numbers.size() > kActsMost)
                in.Refuse("that is more than any test draws");
        }
    }
};

std::shared_ptr<const Nemesis> the_nemesis;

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

    if (text.size() > kBytesMost)
        throw NemesisError(file + ": is longer than a megabyte, which no "
                                  "script needs to be");
    if (text.find('\0') != text.npos)
        throw NemesisError(file + ": is not plain text; save it as UTF-8");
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
                           ": cannot be read, or is empty; name a file of "
                           "lines such as 'at 120 crash 3 for 200'");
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
        throw NemesisError(path + ": a test chooses its own cluster" + fix);
    the_nemesis = std::make_shared<const Nemesis>(std::move(script));
}

std::shared_ptr<const Nemesis> TheNemesis()
{
    return the_nemesis;
}

const std::vector<uint64_t> *DrawnInScript(const std::string &test)
{
    if (the_nemesis == nullptr || the_nemesis->drawn.count(test) == 0)
        return nullptr;
    return &the_nemesis->drawn.at(test);
}

std::string NemesisMs(uint64_t us)
{
    std::string text = std::to_string(us / kMsOfUs);

    if (us % kMsOfUs == 0)
        return text;
    std::string part = std::to_string(kMsOfUs + us % kMsOfUs).substr(1);
    part.resize(part.find_last_not_of('0') + 1);
    return text + "." + part;
}

} // namespace judge
