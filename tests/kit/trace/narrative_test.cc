// narrative_test.cc: tests the narrative of trace-tool, which must fit
// the terminal and must always include the events of the violation.
#include "trace/timeline.h"

#include "kit/trace/sample.h"

#include <algorithm>
#include <gtest/gtest.h>
#include <sstream>
#include <stdexcept>

namespace judge
{
namespace
{

const char kExpectedNarrative[] =
    "Register.Sees, seed 0x2a, case 3\n"
    "register on 2 nodes, N=2, R=1, W=2\n"
    "       #0       0.0 ms  n1          starts\n"
    "       #1       0.0 ms  n2          starts\n"
    ">>     #2       1.0 ms  client 0    put x \"b\" begins (op 0), sent to "
    "n1\n"
    "       #3       1.0 ms  n1          put x \"b\" arrives (op 0)\n"
    "       #4                             local store: key x = "
    "\"\\x00\\x00\\x00\\x01b\" (op 0)\n"
    "       #5                             local store is synced (op 0)\n"
    "       #6                             -> n2  store x 1.1 \"b\" number=1  "
    "[lost: loss] (op 0)\n"
    "       #7       1.0 ms  n1 => n2    store x 1.1 \"b\" number=1 is "
    "duplicated by the network (op 0)\n"
    "xx     #8       1.0 ms  n1 -x n2    store x 1.1 \"b\" number=1 is lost: "
    "dropped by the network (op 0)\n"
    "       #9       1.0 ms  n1          sets timer 1 for 50 ms (kind 1, arg "
    "1) (op 0)\n"
    "      #10                             -> n1  store x 1.1 \"b\" number=1 "
    "(op 0)\n"
    "      #11       1.1 ms  n1 <- n1    store x 1.1 \"b\" number=1 (op 0)\n"
    "      #12                             -> n1  stored x 1.1 number=1 (op "
    "0)\n"
    "      #13       1.2 ms  n1 <- n1    stored x 1.1 number=1 (op 0)\n"
    "      #14                             replies to put x \"b\" (op 0): ok; "
    "it had received \"stored\"\n"
    "                                      from 1 node (W=2): n1 (1.1)\n"
    "<<    #15       1.2 ms  client 0    put x \"b\" ends (op 0): ok, after "
    "0.2 ms\n"
    "!!    #16       1.3 ms  n1          CRASHES\n"
    ">>    #17       2.0 ms  client 1    get x begins (op 1), sent to n2\n"
    "      #18       2.0 ms  n2          get x arrives (op 1)\n"
    "      #19                             -> n2  read? x number=1 (op 1)\n"
    "      #20       2.1 ms  n2 <- n2    read? x number=1 (op 1)\n"
    "      #21                             -> n2  value x 0.0 number=1 (op 1)\n"
    "      #22       2.2 ms  n2 <- n2    value x 0.0 number=1 (op 1)\n"
    "      #23                             replies to get x (op 1): nothing; "
    "it had received \"value\"\n"
    "                                      from 1 node (R=1): n2 (0.0)\n"
    "<<    #24       2.2 ms  client 1    get x ends (op 1): nothing, after 0.2 "
    "ms\n"
    "!!    #25       2.2 ms  n2          broken rule: Register.Sees\n"
    "      #26       2.5 ms  n2 <- n1    store x 1.1 \"b\" number=1  "
    "[duplicate] (op 0)\n"
    "      #27                             note: too late (op 0)\n"
    "\n"
    "BROKEN at #25, 2.2 ms, on n2; broken rule: Register.Sees\n"
    "  get x (op 1) found nothing.\n"
    "op 0   #2 to #15       put x \"b\" by client 0 at n1: ok\n"
    "                       only 1 node had replied \"stored\" (W=2): n1 "
    "(1.1)\n"
    "op 1   #17 to #24      get x by client 1 at n2: nothing\n"
    "                       1 node had replied \"value\" (R=1): n2 (0.0)\n"
    "The rule is explained in lab2.html#b\n";

size_t LinesOf(const std::string &text)
{
    return static_cast<size_t>(std::ranges::count(text, '\n'));
}

TEST(NarrativeTest, PrintsAllEvents)
{
    EXPECT_EQ(Narrative(kStaleGet), kExpectedNarrative);
}

// Returns a trace with one failing operation in the middle, padded with
// irrelevant notes.
std::string LongTrace(int events)
{
    std::string trace = "{\"trace\":1,\"nodes\":[1]}\n";
    int i = 0;
    const auto add = [&](const std::string &rest) {
        trace += "{\"i\":" + std::to_string(i) +
                 ",\"t\":" + std::to_string(1000 * i) + "," + rest + "}\n";
        i++;
    };

    while (i < events / 2)
        add(R"("e":"note","n":1,"text":"early")");
    add(R"("e":"invoke","op":4,"client":0,"n":1,"do":"get","key":"x")");
    add(R"("e":"request","n":1,"op":4,"request":1)");
    add(R"("e":"reply","n":1,"op":4,"request":1,"code":-8,"values":[])");
    add(R"("e":"return","op":4,"client":0,"code":-8,"values":[])");
    add(R"("e":"crash","n":1,"lost":2)");
    add(R"("e":"open","n":1,"code":0)");
    while (i < events - 1)
        add(R"("e":"note","n":1,"text":"late")");
    add(R"("e":"violation","rule":"R","text":"t","ops":[4])");
    return trace;
}

TEST(NarrativeTest, KeepsBeginningEndAndTheViolatedOperations)
{
    NarrativeOptions options;

    options.max_events = 20;
    const std::string text = Narrative(LongTrace(1000), options);

    EXPECT_LT(LinesOf(text), 40u);
    for (const char *part :
         {"#0 ", "#3 ", "get x begins (op 4)", "get x arrives",
          "fails with DYN_EUNAVAILABLE (too few nodes",
          "CRASHES, and 2 unsynced writes are lost", "restarts",
          "lines omitted", "#998 ", "BROKEN at #999"})
        EXPECT_TRUE(text.contains(part)) << part << "\n" << text;
    // a third of the remaining space
    EXPECT_EQ(Times(text, "note: early"), 4u);
    EXPECT_EQ(Times(text, "note: late"), 9u);
    // The failing operation is shown in full despite the limit.
    options.max_events = 3;
    EXPECT_TRUE(Narrative(LongTrace(1000), options).contains("get x arrives"));
}

TEST(NarrativeTest, CountsOmittedEvents)
{
    NarrativeOptions options;

    options.max_events = 20;
    std::istringstream text(Narrative(LongTrace(1000), options));
    std::string line;
    int shown = 0, omitted = 0;

    while (std::getline(text, line) && line.find("BROKEN at") != 0) {
        const size_t number = line.find(" lines omitted");

        if (number != std::string::npos)
            omitted += std::stoi(line.substr(line.find("...") + 3));
        else if (line.size() > 9 && line.find('#') < 9)
            shown++;
    }
    EXPECT_EQ(shown, 20);
    EXPECT_EQ(shown + omitted, 1000);
}

TEST(NarrativeTest, FiltersByKey)
{
    NarrativeOptions options;
    const std::string other =
        R"({"i":28,"t":2500,"e":"invoke","op":2,"client":0,"n":2,"do":"get",)"
        R"("key":"other"})";

    options.key = "x";
    const std::string text = Narrative(kStaleGet + other + "\n", options);
    EXPECT_FALSE(text.contains("get other")) << text;
    EXPECT_TRUE(text.contains("put x \"b\" begins"));
    EXPECT_TRUE(text.contains("store x 1.1"));
    EXPECT_TRUE(text.contains("CRASHES"));
    options.key = "other";
    EXPECT_FALSE(
        Narrative(kStaleGet + other + "\n", options).contains("store x"));
}

TEST(NarrativeTest, Fits100Columns)
{
    const std::string text(500, 'w');
    const std::string trace =
        "{\"trace\":1,\"test\":\"" + text +
        "\"}\n{\"i\":0,\"t\":123456789000,\"e\":\"note\",\"n\":4294967295,"
        "\"text\":\"\xc3\xa9 and " +
        text +
        "\"}\n{\"i\":100000,\"t\":123456789000,\"e\":\"violation\","
        "\"rule\":\"" +
        text + "\",\"text\":\"a b " + text + "\"}\n";
    std::istringstream lines(Narrative(trace));
    std::string line;
    while (std::getline(lines, line))
        EXPECT_LE(line.size() - (line.contains("\xc3")), 100u) << line;
}

TEST(NarrativeTest, ReportsThatThereIsNoViolation)
{
    EXPECT_TRUE(Narrative("{\"trace\":1}\n")
                    .contains("The trace contains no violations"));
    EXPECT_THROW(Narrative("{\"trace\":1}\n{"), std::runtime_error);
}

// Each kind of event has its own description.
TEST(NarrativeTest, DescribesEveryKindOfEvent)
{
    std::string trace = "{\"trace\":1,\"nodes\":[1,2]}\n";
    int i = 0;

    for (const char *rest :
         {R"("e":"phase","name":"faults")",
          R"("e":"open","n":1,"code":-10)",
          R"("e":"delete","n":1,"key":"a b")",
          R"("e":"cancel","n":1,"timer":5)",
          R"("e":"fire","n":1,"timer":6,"kind":2,"arg":7)",
          R"("e":"timer","n":1,"timer":7,"after_ms":9,"kind":1000,"arg":0)",
          R"("e":"fire","n":1,"timer":8,"kind":1001,"arg":0)",
          R"("e":"fire","n":1,"timer":9,"kind":1002,"arg":0)",
          R"("e":"fire","n":1,"timer":10,"kind":1003,"arg":0)",
          R"("e":"fire","n":1,"timer":11,"kind":1004,"arg":0)",
          R"("e":"cut","from":1,"to":2)",
          R"("e":"join","from":1,"to":2)",
          R"("e":"pause","n":1)",
          R"("e":"resume","n":1)",
          R"("e":"slow","n":1,"factor":5)",
          R"("e":"slow","n":1,"factor":1)",
          R"("e":"skew","n":1,"ms":-20)",
          R"("e":"full","n":1)",
          R"("e":"fail","n":1,"what":"full")",
          R"("e":"fail","n":1,"what":"sync")",
          R"("e":"room","n":1)",
          R"("e":"wipe","n":1)",
          R"("e":"phase","name":"calm")",
          R"("e":"invoke","op":1,"client":-1,"n":1,"do":"get","key":"k")",
          R"("e":"abandon","op":1,"client":-1)",
          R"("e":"invoke","op":2,"client":3,"n":1,"do":"get","key":"k")",
          R"("e":"return","op":2,"client":3,"code":0,"values":["a","b"])",
          R"("e":"send","n":1,"to":2,"m":1,"kind":"hint","hops":3)",
          R"("e":"send","n":1,"to":2,"m":2,"kind":"hint")",
          R"("e":"lose","m":2,"why":"down")",
          R"("e":"gossip","n":2,"round":4)"})
        trace += "{\"i\":" + std::to_string(i++) + ",\"t\":0," + rest + "}\n";
    const std::string text = Narrative(trace);
    for (const char *expected :
         {"fault phase: faults may occur from now on",
          "fails to start: DYN_EIO (the store could not be read or written)",
          "local store: \"a b\" is deleted",
          "cancels timer 5",
          "timer 6 fires (kind 2, arg 7)",
          "timer 7 for 9 ms (probe)",
          "timer 8 fires (handoff)",
          "timer 9 fires (anti-entropy)",
          "timer 10 fires (gossip)",
          "timer 11 fires (key transfer)",
          "n1 -| n2    partition: messages are dropped",
          "messages are delivered again",
          "is paused: incoming messages are queued",
          "resumes",
          "its messages take 5 times as long",
          "returns to normal speed",
          "its clock is 20 ms behind",
          "its disk is full",
          "cannot write because its disk is full, and exits",
          "cannot sync because of a disk error, and exits",
          "its disk has free space again",
          "LOSES ITS DISK",
          "healing phase: faults end",
          "the test    get k begins (op 1)",
          "its outcome is unknown",
          "\"a\", \"b\" (2 siblings)",
          "hint hops=3  [never arrives]",
          "hint is lost: the recipient is down",
          "gossip round=4"})
        EXPECT_TRUE(text.contains(expected)) << expected << "\n" << text;
}

} // namespace
} // namespace judge
