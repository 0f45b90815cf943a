// test_main.cc: the entry point of the conformance tests.
//
//     conformance-test --node=PROGRAM --direct=PROGRAM --host=PROGRAM
//                      --lab=FILE [--seed=N] [--gtest_...]
//
// --node is the path of dynamo-node, --direct is the path of the lab's program
// from direct_main.cc, and --host is the path of the lab's host.
#include "judge/api/graded_test.h"
#include "judge/calls/host_pool.h"
#include "judge/support/lab_file.h"
#include "judge/support/options.h"
#include "kit/runtime/cluster_options.h"

#include <cinttypes>
#include <csignal>
#include <cstdio>
#include <exception>
#include <gtest/gtest.h>
#include <unistd.h>

int main(int argc, char **argv)
{
    testing::InitGoogleTest(&argc, argv);
    judge::ReadClusterOptions(&argc, argv);
    judge::ParseOptions(&argc, argv);
    std::signal(SIGPIPE, SIG_IGN);
    const judge::Options &options = judge::TheOptions();
    for (const auto &[name, program] :
         {std::pair("host", options.host), std::pair("direct", options.direct)})
        if (access(program.c_str(), X_OK) != 0) {
            std::fprintf(stderr,
                         "judge: --%s must name an executable, but '%s' "
                         "cannot be executed\n",
                         name, program.c_str());
            return 3;
        }
    try {
        judge::LoadTheLab();
    } catch (const std::exception &error) {
        std::fprintf(stderr, "judge: %s\n", error.what());
        return 3;
    }
    std::printf("seed 0x%" PRIx64 "\n", options.seed);
    const int status = RUN_ALL_TESTS();
    judge::StopIdleHosts();
    return status;
}
