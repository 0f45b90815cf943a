#include "harness/stubs.h"

#include "harness/match.h"
#include "harness/options.h"

#include <cctype>
#include <fstream>
#include <set>
#include <vector>

namespace judge
{
namespace
{

// Longer lines are no code that a person wrote.
constexpr size_t kLineMost = 1000;

struct Function {
    Place place;
    bool is_stub = false;
    // In the order of the text, those in the C library too.
    std::vector<std::string> calls;
};

// Each name that is followed by "(".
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

// The functions in the files that the host was built from, which build-host.sh lists. A stub
// returns DYN_ETODO somewhere. Labels, declarations and comments are not told apart from code
// with certainty: at worst, a student is sent to another unwritten function.
std::vector<Function> ReadFunctions()
{
    std::ifstream sources = NextToHost("sources");
    std::vector<Function> functions;

    for (std::string path; std::getline(sources, path);) {
        std::ifstream source(path);
        const std::string file = path.substr(path.rfind('/') + 1);

        functions.push_back(
            {{"", file}, false, {}}); // whatever comes before the first
        for (std::string line; std::getline(source, line);) {
            if (line.size() > kLineMost)
                continue;
            const auto head = Match(line, R"(^[A-Za-z_].*[ *](\w+)\()");

            if (!head.empty()) {
                functions.push_back({{head[1], file}, false, {}});
                continue;
            }
            Function &function = functions.back();
            function.is_stub |=
                line.find(" return DYN_ETODO;") != std::string::npos;
            AddCalls(line, &function.calls);
        }
    }
    return functions;
}

// Read once: many tests can wait for a function.
const std::vector<Function> &Functions()
{
    static const std::vector<Function> functions = ReadFunctions();

    return functions;
}

// Depth first, so that it is the stub which the student's code meets first.
const Function *FindStub(const std::vector<Function> &functions,
                         const std::string &name, std::set<std::string> *seen)
{
    if (!seen->insert(name).second)
        return nullptr;
    for (const Function &function : functions) {
        if (function.place.function != name)
            continue;
        if (function.is_stub)
            return &function;
        for (const std::string &called : function.calls)
            if (const Function *stub = FindStub(functions, called, seen))
                return stub;
    }
    return nullptr;
}

} // namespace

std::ifstream NextToHost(const char *name)
{
    const std::string &host = TheOptions().host;

    return std::ifstream(host.substr(0, host.rfind('/') + 1) + name);
}

Place StubBehind(const Place &function)
{
    std::set<std::string> seen;
    const Function *stub = FindStub(Functions(), function.function, &seen);

    return stub != nullptr ? stub->place : function;
}

Place FirstStub()
{
    for (const Function &function : Functions())
        if (function.is_stub && !function.place.function.empty())
            return function.place;
    return {};
}

} // namespace judge
