// metric.h: what a test has measured besides: a number by which students are ranked.
#pragma once

#include <string>

namespace judge
{

struct Metric {
    enum Best { kLeast, kMost, kNeither }; // the last is only shown
    std::string name, unit;                // "99.9th percentile", "ms"
    double value;
    Best best;
};

} // namespace judge
