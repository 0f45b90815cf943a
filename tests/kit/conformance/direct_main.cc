// direct_main.cc: conformance-direct, a program that links the simulator and
// the nodes into one process. It runs one script and prints the transcript.
//
//     conformance-direct SCRIPT SEED
#include "kit/conformance/script_runner.h"
#include "kit/conformance/scripts.h"

#include <cstdio>
#include <cstdlib>

int main(int argc, char **argv)
{
    if (argc != 3) {
        std::fprintf(stderr, "usage: conformance-direct SCRIPT SEED\n");
        return 3;
    }
    std::vector<judge::Script> scripts = judge::Scripts();
    for (const auto &more : {judge::VersionScripts(), judge::FailureScripts()})
        scripts.insert(scripts.end(), more.begin(), more.end());
    for (const judge::Script &script : scripts)
        if (script.Name() == argv[1]) {
            const uint64_t seed = std::strtoull(argv[2], nullptr, 0);

            std::fputs(judge::Encode(judge::RunSimulated(script, seed)).c_str(),
                       stdout);
            return 0;
        }
    std::fprintf(stderr,
                 "conformance-direct: unknown script '%s'; build this "
                 "program and conformance-test from the same sources\n",
                 argv[1]);
    return 3;
}
