#include "runner/output/stub_finder.h"

#include "judge/support/lab_file.h"
#include "judge/support/options.h"
#include "judge/support/regex.h"

#include <cctype>
#include <fstream>
#include <map>
#include <set>
#include <vector>

namespace judge
{
namespace
{

// Longer lines are assumed not to be handwritten code, and are skipped.
constexpr size_t kMaxSourceLineLength = 1000;

struct Function {
    Place place;
    bool is_static = false, is_stub = false;
    // The functions called by this function, in source order, including C
    // library functions.
    std::vector<std::string> calls;
    bool mentions_todo = false; // also true for a partly written function
};

struct Code {
    std::vector<Function> functions;
    // Each program's open function, keyed by program name.
    std::map<std::string, Place> opens;
};

// Opens a file that build-host.sh wrote next to the host executable.
std::ifstream NextToHost(const char *name)
{
    const std::string &host = TheOptions().host;

    return std::ifstream(host.substr(0, host.rfind('/') + 1) + name);
}

// Appends each identifier in `line` that is followed by "(" to `calls`.
void AddCalls(const std::string &line, std::vector<std::string> *calls)
{
    std::string name;

    for (const char letter : line) {
        if (std::isalnum(static_cast<unsigned char>(letter)) || letter == '_') {
            name += letter;
            continue;
        }
        if (letter == '(' && !name.empty())
            calls->push_back(name);
        name.clear();
    }
}

// Returns the word after ".member = " in an initialiser, without quotes.
std::string AssignedWord(const std::string &line, const std::string &member)
{
    const auto word = Match(line, ("[.]" + member + R"( = "?(\w+))").c_str());

    return word.empty() ? "" : word[1];
}

// Scans the host's source files, which build-host.sh lists, for functions. A
// stub is any function that returns or replies DYN_ETODO. The scan is a
// heuristic and may mistake labels, declarations or comments for code. At
// worst, the student is directed to a different unimplemented function.
Code ReadCode()
{
    std::ifstream sources = NextToHost("sources");
    Code code;
    std::vector<Function> &functions = code.functions;

    for (std::string path; std::getline(sources, path);) {
        std::ifstream source(path);
        const std::string file = path.substr(path.rfind('/') + 1);
        std::string program;

        // Add a placeholder for the text before the first function.
        functions.push_back({{"", file}, false, false, {}});
        for (std::string line; std::getline(source, line);) {
            if (line.size() > kMaxSourceLineLength)
                continue;
            if (line.starts_with("[[") && line.contains("]] "))
                line.erase(0, line.rfind("]] ") + 3);
            const auto head = Match(line, R"(^[A-Za-z_].*[ *](\w+)\()");

            if (!head.empty()) {
                const bool is_static = line.starts_with("static ");

                functions.push_back({{head[1], file}, is_static, false, {}});
                continue;
            }
            if (line.contains(".name = "))
                program = AssignedWord(line, "name");
            if (line.contains(".open = "))
                code.opens[program] = {AssignedWord(line, "open"), file};
            Function &function = functions.back();
            function.is_stub |= line.contains(" return DYN_ETODO;") ||
                                line.contains("{.code = DYN_ETODO}");
            function.mentions_todo |= line.contains("DYN_ETODO");
            AddCalls(line, &function.calls);
        }
    }
    return code;
}

// The result is cached, because many tests may depend on the same stub.
const Code &TheCode()
{
    static const Code code = ReadCode();

    return code;
}

// Returns the declarations and definitions of a function. Several files may
// define a static function with the same name, so a static function in
// `place.file` hides all the others.
std::vector<const Function *> FunctionsNamed(const Place &place)
{
    std::vector<const Function *> all, here;

    for (const Function &function : TheCode().functions) {
        if (function.place.function != place.function)
            continue;
        all.push_back(&function);
        if (function.is_static && function.place.file == place.file)
            here.push_back(&function);
    }
    return here.empty() ? all : here;
}

// Searches the call graph depth first, in order to find the stub that the
// student's code would reach first.
const Function *FindStub(const Place &place, std::set<const Function *> *seen)
{
    for (const Function *function : FunctionsNamed(place)) {
        if (!seen->insert(function).second)
            continue;
        if (function->is_stub)
            return function;
        for (const std::string &called : function->calls)
            if (const Function *stub =
                    FindStub({called, function->place.file}, seen))
                return stub;
    }
    return nullptr;
}

// Returns the student's file that defines the public function `function`. The
// file `names` records which symbols each object file exports
// (labs/framework/host/compile/object-rules.awk).
std::string FileOf(const std::string &function)
{
    std::ifstream names = NextToHost("names");
    const std::string kept = " --keep-global-symbol=" + function + " ";

    for (std::string line; std::getline(names, line);) {
        const std::string object = line.substr(0, line.find(' '));

        if ((line + " ").contains(kept))
            return Match(object, R"(([^/]*)\.o$)").at(1) + ".c";
    }
    return "";
}

Place FirstStubCalledBy(const Place &function)
{
    std::set<const Function *> seen;
    const Function *stub = FindStub(function, &seen);

    return stub != nullptr ? stub->place : function;
}

// Returns the first unfinished function in the source file of the part being
// tested, or else of the closest required part before it. Other files are
// ignored because, in self-study mode, they still contain unrelated stubs for
// optional parts.
const Function *UnfinishedInPartOf(const std::string &test)
{
    const std::vector<Part> &parts = TheLab().parts;
    bool reached = false;

    for (auto part = parts.rbegin(); part != parts.rend(); ++part) {
        const bool is_own = part->id == GradedAs(test).part;

        reached |= is_own;
        if (!TheLab().self_study || !reached || (part->is_side_trip && !is_own))
            continue;
        for (const Function &function : TheCode().functions)
            if (function.mentions_todo && !function.place.function.empty() &&
                function.place.file == part->name + ".c")
                return &function;
    }
    return nullptr;
}

// Returns a file's text after its opening comments, which vary by release.
std::string TextFromFirstInclude(const std::string &path)
{
    std::ifstream file(path);
    std::string text;

    for (std::string line; std::getline(file, line);)
        if (!text.empty() || line.starts_with("#include"))
            text += line + "\n";
    return text;
}

} // namespace

std::optional<Place> FindStarterShop(const std::string &suite)
{
    if (suite != "Shop" && suite != "RealShop")
        return std::nullopt;
    const std::string starter = TextFromFirstInclude("labs/starter/shop");
    std::ifstream sources = NextToHost("sources");

    for (std::string path; !starter.empty() && std::getline(sources, path);)
        if (TextFromFirstInclude(path) == starter)
            return Place{"", "shop.c"};
    return std::nullopt;
}

Place FindStubFor(const Unimplemented &where, const std::string &test)
{
    if (!where.function.empty())
        return FirstStubCalledBy({where.function, where.file.empty()
                                                      ? FileOf(where.function)
                                                      : where.file});
    const auto open = TheCode().opens.find(where.program);

    if (!where.program.empty() && open != TheCode().opens.end() &&
        !open->second.function.empty())
        return FirstStubCalledBy(open->second);
    if (const Function *function = UnfinishedInPartOf(test))
        return function->place;
    for (const Function &function : TheCode().functions)
        if (function.is_stub && !function.place.function.empty())
            return function.place;
    return {};
}

} // namespace judge
