#include "judge/support/lab_file.h"

#include "judge/support/options.h"
#include "judge/support/regex.h"

extern "C" {
#include "wire/wire.h"
}

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <numeric>
#include <set>
#include <stdexcept>
#include <toml++/toml.h>

namespace judge
{
namespace
{

LabFile the_lab;
std::set<std::string> declared_labels;

std::string RequiredString(const toml::table &table, const char *key,
                           const std::string &path)
{
    const auto value = table[key].value<std::string>();

    if (!value)
        throw std::runtime_error(path + ": the key '" + key +
                                 "' is missing or is not a string");
    return *value;
}

// Reads `key` from the table of a part or test, which `owner` describes.
double Amount(const toml::table &table, const char *key,
              const std::string &owner, const std::string &path)
{
    const auto amount = table[key].value<double>();

    if (!amount || !std::isfinite(*amount) || *amount < 0)
        throw std::runtime_error(path + ": " + owner + " needs a '" + key +
                                 "' value that is a non-negative number");
    return *amount;
}

// Divides `total` into whole numbers in proportion to `weights`, exactly as
// labs/course/points.py does.
std::vector<double> Apportion(double total, const std::vector<double> &weights)
{
    const double sum = std::accumulate(weights.begin(), weights.end(), 0.0);
    std::vector<double> shares;
    double cumulative = 0, assigned = 0;

    for (const double weight : weights) {
        cumulative += weight;
        shares.push_back(std::floor(total * cumulative / sum + 0.5) - assigned);
        assigned += shares.back();
    }
    return shares;
}

// Replaces the weights of a part's tests with their share of its points.
void DividePoints(double points, const std::vector<GradedTest *> &tests)
{
    std::vector<double> weights;

    for (const GradedTest *test : tests)
        weights.push_back(test->points);
    const std::vector<double> hundredths = Apportion(100 * points, weights);
    for (size_t i = 0; i < tests.size(); i++)
        tests[i]->points = hundredths[i] / 100;
}

// Marks the side trips, and moves their tests to the end of the order of work.
void MarkSideTrips(const toml::array &names, LabFile *lab)
{
    for (const toml::node &name : names)
        for (Part &part : lab->parts)
            part.is_side_trip |= name.value<std::string>() == part.name;
    for (auto &[name, test] : lab->tests)
        if (lab->parts[test.place.first].is_side_trip) {
            test.is_side_trip = true;
            test.place.first += lab->parts.size();
        }
}

// Reads the [[step]] tables, and gives each test its step's number.
void ReadSteps(const toml::array &tables, const std::string &path, LabFile *lab)
{
    for (const toml::node &node : tables) {
        const toml::table &table = *node.as_table();
        HandoutStep step = {RequiredString(table, "anchor", path), {}};

        if (const toml::array *rules = table["rules"].as_array())
            for (const toml::node &rule : *rules)
                step.rules.push_back(rule.value_or(""));
        lab->steps.push_back(step);
        for (auto &[name, test] : lab->tests)
            if (test.step == step.anchor)
                test.step_number = lab->steps.size();
    }
}

// Parses the value of `key` as one of the enum values in `allowed`. If the key
// is missing, returns the first allowed value.
template <typename Enum>
Enum OneOf(const toml::table &table, const char *key, const char *const names[],
           const std::vector<Enum> &allowed, const std::string &path)
{
    std::string list;

    for (const Enum value : allowed) {
        if (!table.contains(key) || table[key] == names[value])
            return value;
        list += (list.empty() ? "" : ", ") + std::string(names[value]);
    }
    throw std::runtime_error(path + ": the '" + key +
                             "' of a [[program]] must be one of: " + list);
}

LabProgram ReadProgram(const toml::table &table, const std::string &path)
{
    const std::string name = RequiredString(table, "name", path);
    const program_facts &known = FactsOf(name);

    for (const auto &entry : table)
        if (const std::string key(entry.first);
            key != "name" && key != "protocol" && key != "guarantee")
            throw std::runtime_error(
                path + ": a [[program]] has the unknown key '" + key +
                "'; use only name, protocol and guarantee");
    if (Match(name, "^[a-z][a-z0-9_]*$").empty() ||
        (*known.name != '\0' && !known.is_declared))
        throw std::runtime_error(path + ": the program name '" + name +
                                 "' must be a lowercase word that none of the "
                                 "kit's programs uses");
    return {name,
            OneOf<protocol>(
                table, "protocol", protocol_names,
                {PROTOCOL_OWN, PROTOCOL_REGISTER, PROTOCOL_VERSIONS}, path),
            OneOf<guarantee>(table, "guarantee", guarantee_names,
                             {GUARANTEE_NONE, GUARANTEE_NO_INVENTED_VALUES,
                              GUARANTEE_SAFE, GUARANTEE_LINEARIZABLE,
                              GUARANTEE_NO_LOST_WRITES},
                             path)};
}

// Rounds the parts' points exactly as labs/course/points.py does.
void RoundPoints(LabFile *lab)
{
    long hundredths = 0, assigned = 0;

    for (Part &part : lab->parts) {
        double points = part.hidden_points;

        for (const auto &[name, test] : lab->tests)
            if (test.part == part.id)
                points += test.points;
        hundredths += std::lrint(100 * points);
        part.whole_points = (hundredths + 50) / 100 - assigned;
        assigned += part.whole_points;
    }
}

toml::table ParseToml(const std::string &path)
{
    try {
        return toml::parse_file(path);
    } catch (const toml::parse_error &error) {
        throw std::runtime_error(
            path + ", line " + std::to_string(error.source().begin.line) +
            ": " + std::string(error.description()) + "; fix the TOML file");
    }
}

// Reads the history table next to a lab.toml, omitting deleted tests. An
// instructor's lab may use the table's older name.
std::map<std::string, std::string> ReadRenamed(std::filesystem::path path)
{
    std::map<std::string, std::string> renamed;

    for (const char *file : {"history.toml", "renamed.toml"}) {
        if (!std::filesystem::exists(path.replace_filename(file)))
            continue;
        const toml::table table = ParseToml(path);
        for (const auto &entry : table)
            if (const auto name = entry.second.value<std::string>())
                renamed.emplace(std::string_view(entry.first), *name);
    }
    return renamed;
}

// An instructor's own lab.toml may use the former names of tests.
std::string CurrentTestName(const LabFile &lab, std::string name)
{
    for (size_t i = 0; i < lab.renamed.size() && lab.renamed.count(name); i++)
        name = lab.renamed.at(name);
    return name;
}

} // namespace

LabFile LoadLab(const std::string &path)
{
    LabFile lab;
    const toml::table root = ParseToml(path);
    // Either parts have points and tests have weights, or tests have points.
    const bool weighted = bool(root["part"][0]["points"]);
    std::vector<double> part_points;
    std::map<size_t, std::vector<GradedTest *>> tests_by_part;

    lab.renamed = ReadRenamed(path);
    lab.id = RequiredString(root, "id", path);
    lab.title = RequiredString(root, "title", path);
    lab.handout = RequiredString(root, "handout", path);
    lab.is_subset = root.contains("track");
    lab.self_study = root["self_study"].value_or(false);
    if (root.contains("harm_share"))
        lab.harm_share = root["harm_share"].value_or(-1.0);
    if (!(lab.harm_share >= 0 && lab.harm_share <= 1))
        throw std::runtime_error(path +
                                 ": 'harm_share' must be a number from 0 to 1");
    const auto limit = [&](const char *key, int *into) {
        if (!root["limits"][key])
            return;
        const auto value = root["limits"][key].value<int64_t>();
        if (!value || *value < 1 || *value > 1 << 20)
            throw std::runtime_error(path + ": the limit '" + key +
                                     "' must be an integer from 1 to 1048576");
        *into = static_cast<int>(*value);
    };
    limit("hang_s", &lab.limits.hang_s);
    limit("heap_mb", &lab.limits.heap_mb);
    limit("output_kb", &lab.limits.output_kb);
    for (const char *key : {"part", "test", "step", "program"})
        if (root.contains(key) && !root[key].is_array_of_tables())
            throw std::runtime_error(path + ": '" + key +
                                     "' must be an array of tables; use [[" +
                                     key + "]]");
    if (root.contains("limits") && !root["limits"].is_table())
        throw std::runtime_error(path +
                                 ": 'limits' must be a table; use [limits]");
    if (const toml::array *parts = root["part"].as_array())
        for (const toml::node &node : *parts) {
            const toml::table &part = *node.as_table();
            const std::string id = RequiredString(part, "id", path);

            lab.parts.push_back({id, RequiredString(part, "title", path),
                                 RequiredString(part, "anchor", path),
                                 part["name"].value_or(id),
                                 part["hidden_points"].value_or(0.0)});
            if (weighted)
                part_points.push_back(Amount(
                    part, "points", "part " + lab.parts.back().id, path));
        }
    if (const toml::array *tests = root["test"].as_array())
        for (const toml::node &node : *tests) {
            const toml::table &test = *node.as_table();
            const std::string name =
                CurrentTestName(lab, RequiredString(test, "name", path));
            const char *key = weighted ? "weight" : "points";
            GradedTest entry = {RequiredString(test, "part", path),
                                RequiredString(test, "suite", path),
                                weighted && !test.contains(key)
                                    ? 1
                                    : Amount(test, key, "test " + name, path),
                                {0, lab.tests.size()}};

            entry.step = test["step"].value_or("");
            if (entry.suite != "public" && entry.suite != "hidden")
                throw std::runtime_error(path + ": the suite of test " + name +
                                         " must be 'public' or 'hidden', "
                                         "not '" +
                                         entry.suite + "'");
            while (entry.place.first < lab.parts.size() &&
                   lab.parts[entry.place.first].id != entry.part)
                entry.place.first++;
            if (entry.place.first == lab.parts.size())
                throw std::runtime_error(path + ": test " + name +
                                         " belongs to part " + entry.part +
                                         ", but there is no [[part]] with "
                                         "that id");
            if (!lab.tests.emplace(name, entry).second)
                throw std::runtime_error(path + ": test " + name +
                                         " is listed twice; remove one of "
                                         "the entries");
            tests_by_part[entry.place.first].push_back(&lab.tests.at(name));
        }
    for (size_t i = 0; i < part_points.size(); i++)
        if (tests_by_part[i].empty())
            part_points[i] = 0; // the other parts share its points
    part_points = Apportion(100, part_points);
    for (size_t i = 0; i < part_points.size(); i++)
        DividePoints(part_points[i], tests_by_part[i]);
    RoundPoints(&lab);
    if (const toml::array *tables = root["step"].as_array())
        ReadSteps(*tables, path, &lab);
    if (const toml::array *names = root["side_trips"].as_array())
        MarkSideTrips(*names, &lab);
    if (const toml::array *tables = root["program"].as_array())
        for (const toml::node &node : *tables)
            lab.programs.push_back(ReadProgram(*node.as_table(), path));
    lab.messages = ReadLabMessages(
        std::filesystem::path(path).replace_filename("messages.h"));
    return lab;
}

void Declare(const LabFile &lab)
{
    static std::set<std::string> names; // the table points to these strings

    for (const LabProgram &program : lab.programs) {
        program_facts row = {};

        if (FactsOf(program.name).is_declared)
            continue;
        row.name = names.insert(program.name).first->c_str();
        row.lab = names.insert(lab.id).first->c_str();
        row.protocol = program.speaks;
        row.guarantee = program.promises;
        if (!program_declare(row))
            throw std::runtime_error("the labs declare too many programs; "
                                     "remove some [[program]] tables");
    }
    for (const LabMessage &kind : lab.messages)
        declared_labels.insert(kind.label);
}

const std::set<std::string> &DeclaredLabels()
{
    return declared_labels;
}

void LoadTheLab()
{
    the_lab = LoadLab(TheOptions().lab);
    Declare(the_lab);
    std::fill_n(lab_kinds, LAB_KIND_COUNT, message_schema{});
    for (const LabMessage &kind : the_lab.messages)
        lab_kinds[kind.number - LAB_KIND_FIRST] = {kind.label.c_str(), kind.has,
                                                   kind.may};
}

const LabFile &TheLab()
{
    return the_lab;
}

const GradedTest &GradedAs(const std::string &test)
{
    static const GradedTest none = {"-", "", 0, {SIZE_MAX, 0}};
    const auto found = the_lab.tests.find(test);

    return found == the_lab.tests.end() ? none : found->second;
}

std::string StepToReread(const std::string &test, const std::string &rule)
{
    const GradedTest &failed = GradedAs(test);
    std::set<size_t> numbers; // of the steps that teach the rule

    // Ignore the steps of other parts, which are about other files.
    for (const auto &[name, other] : the_lab.tests) {
        if (other.part != failed.part || other.step_number == 0)
            continue;
        const auto &rules = the_lab.steps[other.step_number - 1].rules;

        if (std::count(rules.begin(), rules.end(), rule) > 0)
            numbers.insert(other.step_number);
    }
    if (numbers.empty() || numbers.count(failed.step_number) > 0)
        return failed.step;
    return the_lab.steps[*numbers.begin() - 1].anchor;
}

std::vector<std::string> NamesOfTest(const std::string &test)
{
    const auto &renamed = the_lab.renamed;
    std::vector<std::string> names = {test};

    // The bound on i protects against a cycle in the table.
    for (size_t i = 0; i < names.size() && i < renamed.size(); i++)
        for (const auto &[former, replacement] : renamed)
            if (replacement == names[i])
                names.push_back(former);
    return names;
}

} // namespace judge
