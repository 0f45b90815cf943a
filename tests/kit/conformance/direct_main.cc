// direct_main.cc: a program that links the simulator and a lab's nodes into one
// process. It runs one conformance scenario and prints the replies.
//
//     lab2-conformance SCENARIO SEED
#include "judge/support/violation.h"
#include "kit/conformance/scenario_run.h"

#include <iostream>

int main(int argc, char **argv)
{
    using namespace judge;

    try {
        for (const auto &lab :
             {Lab2Scenarios(), Lab3Scenarios(), Lab4Scenarios()})
            for (const ConformanceScenario &scenario : lab)
                if (argc == 3 && scenario.name == argv[1]) {
                    std::cout
                        << SimulatedReplies(scenario, std::stoull(argv[2]));
                    return 0;
                }
    } catch (const Violation &violation) {
        std::cerr << violation.expected << "; " << violation.seen << "\n";
        return 1;
    }
    std::cerr << "usage: " << argv[0] << " SCENARIO SEED\n";
    return 3;
}
