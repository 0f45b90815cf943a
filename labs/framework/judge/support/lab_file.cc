#include "judge/support/lab_file.h"

#include "judge/support/format.h"
#include "judge/support/options.h"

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

// Thrown if a key is missing or invalid. A validated file never causes this.
struct UnreadableKey {
    std::string key;
};

std::string RequiredString(const toml::table &table, const char *key)
{
    const auto value = table[key].value<std::string>();

    if (!value)
        throw UnreadableKey{key};
    return *value;
}

// Returns the tables of an array of tables, which may be absent.
std::vector<toml::table> Tables(const toml::table &root, const char *key)
{
    std::vector<toml::table> tables;

    if (const toml::array *array = root[key].as_array())
        for (const toml::node &node : *array) {
            if (!node.is_table())
                throw UnreadableKey{key};
            tables.push_back(*node.as_table());
        }
    return tables;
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
void ReadSteps(const toml::table &root, LabFile *lab)
{
    for (const toml::table &table : Tables(root, "step")) {
        HandoutStep step = {RequiredString(table, "anchor"), {}};

        if (const toml::array *rules = table["rules"].as_array())
            for (const toml::node &rule : *rules)
                step.rules.push_back(rule.value_or(""));
        lab->steps.push_back(step);
        for (auto &[name, test] : lab->tests)
            if (test.step == step.anchor)
                test.step_number = lab->steps.size();
    }
}

// Returns the index of `key`'s value in `names`, or 0 if the key is absent.
template <size_t count>
size_t IndexOf(const toml::table &table, const char *key,
               const char *const (&names)[count])
{
    for (size_t i = 0; i < count; i++)
        if (!table.contains(key) || table[key] == names[i])
            return i;
    throw UnreadableKey{key};
}

LabProgram ReadProgram(const toml::table &table)
{
    LabProgram program = {
        RequiredString(table, "name"),
        protocol(IndexOf(table, "protocol", protocol_names)),
        guarantee(IndexOf(table, "guarantee", guarantee_names))};

    if (const toml::array *names = table["reports"].as_array())
        for (const toml::node &name : *names)
            program.reports += name.value_or(std::string()) + " ";
    return program;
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
        throw std::runtime_error(Format("{}, line {}: {}; fix the TOML file",
                                        path, error.source().begin.line,
                                        error.description()));
    }
}

// Reads the history table next to a lab.toml, omitting deleted tests.
std::map<std::string, std::string> ReadRenamed(std::filesystem::path path)
{
    std::map<std::string, std::string> renamed;

    if (!std::filesystem::exists(path.replace_filename("history.toml")))
        return renamed;
    const toml::table table = ParseToml(path);
    for (const auto &entry : table)
        if (const auto name = entry.second.value<std::string>())
            renamed.emplace(std::string_view(entry.first), *name);
    return renamed;
}

// An instructor's own lab.toml may use the former names of tests.
std::string CurrentTestName(const LabFile &lab, std::string name)
{
    for (size_t i = 0; i < lab.renamed.size() && lab.renamed.contains(name);
         i++)
        name = lab.renamed.at(name);
    return name;
}

// Reads the parts and the tests. Either parts have points and tests have
// weights, or tests have points.
void ReadPartsAndTests(const toml::table &root, LabFile *lab)
{
    const bool weighted = bool(root["part"][0]["points"]);
    std::vector<double> part_points;
    std::map<std::string, size_t> part_index;
    std::map<size_t, std::vector<GradedTest *>> tests_by_part;

    for (const toml::table &part : Tables(root, "part")) {
        const std::string id = RequiredString(part, "id");

        part_index[id] = lab->parts.size();
        lab->parts.push_back(
            {id, RequiredString(part, "title"), part["anchor"].value_or(""),
             part["name"].value_or(id), part["hidden_points"].value_or(0.0)});
        if (weighted)
            part_points.push_back(part["points"].value_or(0.0));
    }
    for (const toml::table &test : Tables(root, "test")) {
        const std::string name =
            CurrentTestName(*lab, RequiredString(test, "name"));
        const std::string part = RequiredString(test, "part");

        if (!part_index.contains(part))
            throw UnreadableKey{"part"};
        GradedTest entry = {part,
                            RequiredString(test, "suite"),
                            test[weighted ? "weight" : "points"].value_or(1.0),
                            {part_index[part], lab->tests.size()}};

        entry.step = test["step"].value_or("");
        lab->tests[name] = entry;
        tests_by_part[entry.place.first].push_back(&lab->tests[name]);
    }
    for (size_t i = 0; i < part_points.size(); i++)
        if (tests_by_part[i].empty())
            part_points[i] = 0; // the other parts share its points
    part_points = Apportion(100, part_points);
    for (size_t i = 0; i < part_points.size(); i++)
        DividePoints(part_points[i], tests_by_part[i]);
    RoundPoints(lab);
}

void ReadLab(const toml::table &root, LabFile *lab)
{
    const auto limit = [&](const char *key, int *value) {
        *value = root["limits"][key].value_or(*value);
    };

    lab->id = RequiredString(root, "id");
    lab->title = RequiredString(root, "title");
    lab->handout = root["handout"].value_or("");
    lab->is_subset = root.contains("track");
    lab->self_study = root["self_study"].value_or(false);
    lab->harm_share = root["harm_share"].value_or(lab->harm_share);
    limit("hang_s", &lab->limits.hang_s);
    limit("heap_mb", &lab->limits.heap_mb);
    limit("output_kb", &lab->limits.output_kb);
    ReadPartsAndTests(root, lab);
    ReadSteps(root, lab);
    if (const toml::array *names = root["side_trips"].as_array())
        MarkSideTrips(*names, lab);
    for (const toml::table &table : Tables(root, "program"))
        lab->programs.push_back(ReadProgram(table));
}

} // namespace

LabFile LoadLab(const std::string &path)
{
    const toml::table root = ParseToml(path);
    LabFile lab;

    lab.renamed = ReadRenamed(path);
    try {
        ReadLab(root, &lab);
    } catch (const UnreadableKey &error) {
        throw std::runtime_error(path + ": '" + error.key +
                                 "' is missing or invalid; fix the TOML file");
    }
    const std::string header =
        std::filesystem::path(path).replace_filename("messages.h");

    lab.numbers = ReadLabNumbers(header);
    lab.messages = ReadLabMessages(header);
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
        if (!program.reports.empty())
            row.reports = names.insert(program.reports).first->c_str();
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
    std::fill_n(lab_number_names, LAB_NUMBER_COUNT, nullptr);
    for (const auto &[name, index] : the_lab.numbers)
        lab_number_names[index] = name.c_str();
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

        if (std::ranges::contains(rules, rule))
            numbers.insert(other.step_number);
    }
    if (numbers.empty() || numbers.contains(failed.step_number))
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
