#include "harness/base/lab_file.h"

#include "harness/base/options.h"

#include <algorithm>
#include <cmath>
#include <stdexcept>
#include <toml++/toml.h>

namespace judge
{
namespace
{

LabFile the_lab;

std::string RequiredString(const toml::table &table, const char *key,
                           const std::string &path)
{
    const auto value = table[key].value<std::string>();

    if (!value)
        throw std::runtime_error(path + ": the key '" + key +
                                 "' is missing or is not a string");
    return *value;
}

double Points(const toml::table &test, const std::string &name,
              const std::string &path)
{
    const auto points = test["points"].value<double>();

    if (!points || !std::isfinite(*points) || *points < 0)
        throw std::runtime_error(path + ": test " + name +
                                 " needs a 'points' value that is a "
                                 "non-negative number");
    return *points;
}

} // namespace

LabFile LoadLab(const std::string &path)
{
    LabFile lab;
    toml::table root;

    try {
        root = toml::parse_file(path);
    } catch (const toml::parse_error &error) {
        throw std::runtime_error(
            path + ", line " + std::to_string(error.source().begin.line) +
            ": " + std::string(error.description()) + "; fix the TOML file");
    }
    lab.id = RequiredString(root, "id", path);
    lab.title = RequiredString(root, "title", path);
    lab.handout = RequiredString(root, "handout", path);
    lab.is_subset = root.contains("track");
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
    for (const char *key : {"part", "test"})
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

            lab.parts.push_back({RequiredString(part, "id", path),
                                 RequiredString(part, "title", path),
                                 RequiredString(part, "anchor", path),
                                 part["hidden_points"].value_or(0.0)});
        }
    if (const toml::array *tests = root["test"].as_array())
        for (const toml::node &node : *tests) {
            const toml::table &test = *node.as_table();
            const std::string name = RequiredString(test, "name", path);
            GradedTest entry = {RequiredString(test, "part", path),
                                RequiredString(test, "suite", path),
                                Points(test, name, path),
                                {0, lab.tests.size()}};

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
        }
    return lab;
}

void LoadTheLab()
{
    the_lab = LoadLab(TheOptions().lab);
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

} // namespace judge
