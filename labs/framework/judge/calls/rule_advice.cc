// tests/verdicts/alternatives/test_advice.py follows the advice in this file.
#include "judge/calls/rule_advice.h"

#include "judge/support/regex.h"

namespace judge
{
namespace
{

const struct {
    const char *names; // a regular expression
    const char *remedy;
} kSymbolRemedies[] = {
    {"exit|_exit|_Exit|quick_exit|v?errx?|error",
     "Return an error code instead, such as DYN_ENOMEM if an allocation "
     "failed. If the call comes from <uthash.h>, add `#define "
     "HASH_NONFATAL_OOM 1` before the #include. A HASH_ADD that runs out of "
     "memory then leaves the item out and sets its hh.tbl to NULL, so check "
     "for that and return DYN_ENOMEM."},
    {"s?rand|s?random|[dlms]rand48|arc4random.*|getrandom|getentropy",
     "Its results would differ between runs. Use prng_seeded and prng_below "
     "from dynamo/prng.h, or env_random in a node's handler."},
    {"strtok", "It keeps its position in a global variable. Use strtok_r."},
    {"time|clock|clock_gettime|gettimeofday|timespec_get",
     "Tests run in simulated time. Remove the call, or use env_now_ms in a "
     "node's handler."},
    {"u?sleep|nanosleep",
     "Your functions must not block. Remove the call, or use env_timer in a "
     "node's handler."},
    {"(secure_)?getenv|environ",
     "Your code has no environment variables. Use a constant instead, such as "
     "`enum { DEBUG = 1 };`."},
    {"MD5.*|EVP_.*", "Use md5 from dynamo/hash.h."},
    {"[th](search|find|delete|create|walk|destroy)(_r)?",
     "The tests cannot track the memory that it allocates. Use a sorted array "
     "with bsearch, or write your own data structure."},
    {"stdin|v?f?scanf|f?getc|getchar|fgets|getline|f?read|f?open|f?close",
     "Your code has no files and no input. Print debugging output to stderr. "
     "In a node's handler, store data with env_put."},
};

} // namespace

RuleAdvice AdviceForVariable(const std::string &name)
{
    return {"the code wrote to the global or static variable '" + name + "'",
            "Keep this state in the struct that is passed to your function, or "
            "in a local variable. To pass data to a comparison function, use "
            "qsort_r, which needs `#define _GNU_SOURCE` on the first line of "
            "the file."};
}

RuleAdvice AdviceForSymbol(const std::string &symbol)
{
    // glibc's headers rename some functions, as in __isoc99_scanf.
    const auto renamed = Match(symbol, "^__isoc[0-9]+_(.+)$");
    const std::string name = renamed.empty() ? symbol : renamed[1];
    RuleAdvice advice = {
        "the code used the forbidden name '" + name + "'",
        "Remove it, or replace it with one of the \"Allowed functions\" in the "
        "guide."};

    for (const auto &entry : kSymbolRemedies)
        if (!Match(name, ("^(" + std::string(entry.names) + ")$").c_str())
                 .empty())
            advice.remedy = entry.remedy;
    return advice;
}

} // namespace judge
