// metric.h: a measurement that a test reports in addition to its verdict, used
// to rank students.
#pragma once

#include <string>

namespace judge
{

struct Metric {
    // Whether lower or higher values rank first. A kNeither metric is displayed
    // but not ranked.
    enum Best { kLeast, kMost, kNeither };
    std::string name, unit; // e.g. "99.9th percentile", "ms"
    double value;
    Best best;
};

} // namespace judge
