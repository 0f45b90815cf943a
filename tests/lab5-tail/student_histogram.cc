#include "lab5-tail/student_histogram.h"

#include "judge/api/common_checks.h"
#include "judge/calls/host_reply.h"

#include <nlohmann/json.hpp>

namespace judge
{

using nlohmann::json;

std::string ShowUs(uint64_t us)
{
    return Format("{} us", us);
}

std::string ShowShare(uint32_t per_million)
{
    std::string text = std::to_string(per_million % 10000);

    text = Format("{}.{}{}", per_million / 10000,
                  std::string(4 - text.size(), '0'), text);
    while (text.back() == '0')
        text.pop_back();
    if (text.back() == '.')
        text.pop_back();
    return text + " %";
}

std::string ShowReal(double number, int digits)
{
    return Format("{:.{}g}", number, digits);
}

std::string ShowTimes(const std::vector<Recorded> &times)
{
    std::string text;

    for (size_t i = 0; i < times.size(); i++) {
        if (i == 20 && times.size() > 24)
            return Format("[{}, ... {} in total]", text, times.size());
        text += i > 0 ? ", " : "";
        if (times[i].second != 1)
            text += Format("{} x ", times[i].second);
        text += Format("{} us", times[i].first);
    }
    return "[" + text + "]";
}

StudentHistogram::StudentHistogram(Trial &t) : StudentHistogram(t, Unopened{})
{
    CreateOrFail("histogram_open({})", {*this});
}

int StudentHistogram::Open(Trial &t)
{
    StudentHistogram proxy(t, Unopened{});

    return proxy.Make("histogram_open({})", {proxy});
}

int StudentHistogram::Decode(Trial &t, const std::string &bytes,
                             std::optional<StudentHistogram> *histogram)
{
    StudentHistogram proxy(t, Unopened{});
    const int code = proxy.Make("histogram_decode({}, {})",
                                {proxy, {ShowBytes(bytes), Binary(bytes)}});

    if (code == DYN_OK)
        histogram->emplace(proxy);
    return code;
}

StudentHistogram StudentHistogram::Of(Trial &t, const std::string &function,
                                      int owner, bool second,
                                      const std::string &text)
{
    StudentHistogram proxy(t, Unopened{});
    const json &answer = t.Host().Call(
        text, function, json::array({owner, proxy.handle_, second ? 1 : 0}));
    const int code = AnswerCode(answer, 0);
    const bool opened = AnswerBool(answer, 1), non_null = AnswerBool(answer, 2);

    t.Host().Answered(!non_null ? "NULL"
                      : code == DYN_OK
                          ? "copied to " + proxy.Name()
                          : "the copy failed with " + CodeText(code));
    t.Expect(non_null, "the function returns a histogram", "NULL");
    if (opened)
        proxy.CloseAtEnd();
    t.ExpectCode(DYN_OK, code,
                 "histogram_merge from that histogram into an empty histogram");
    return proxy;
}

void ExpectNoHistogram(Trial &t, const std::string &function, bool second,
                       const std::string &text)
{
    const json &answer = t.Host().Call(
        text, function, json::array({nullptr, t.NextHandle(), second ? 1 : 0}));
    const bool non_null = AnswerBool(answer, 2);

    t.Host().Answered(non_null ? "a histogram" : "NULL");
    t.Expect(!non_null, text + " returns NULL", "a histogram");
}

int StudentHistogram::Record(uint64_t us, uint64_t requests)
{
    return Code("histogram_record({}, {} us, requests {})",
                {*this, us, requests});
}

int StudentHistogram::RecordAll(const std::vector<Recorded> &times)
{
    json numbers = json::array();

    for (const auto &[us, requests] : times) {
        numbers.push_back(us);
        numbers.push_back(requests);
    }
    return Code(
        Format("histogram_record({}, each of {})", Name(), ShowTimes(times)),
        "histogram_record_all", json::array({handle_, numbers}));
}

uint64_t StudentHistogram::Count() const
{
    return Number("histogram_count({})", {*this});
}

uint64_t StudentHistogram::Over(uint64_t us) const
{
    const uint64_t over = Number("histogram_over({}, {} us)", {*this, us});

    // The stub returns DYN_ETODO, which is a valid count in a huge histogram.
    if (over == static_cast<uint64_t>(DYN_ETODO) && Count() < over) {
        t_->SawUnimplemented({"histogram_over"});
        t_->Fail("a result from histogram_over", "DYN_ETODO");
    }
    return over;
}

int StudentHistogram::Percentile(uint32_t per_million, uint64_t *us) const
{
    const json &answer =
        Call("histogram_percentile({}, {})", {*this, per_million, kNotNull});

    return OneNumber(*t_, answer, "histogram_percentile", us, {"", " us"});
}

namespace
{

// Parses a reply of the form [code, real number, untouched].
int AnswerReal(Trial &t, const json &answer, const std::string &function,
               double *number)
{
    const int code = AnswerCode(answer, 0);
    const double seen = AnswerDouble(answer, 1);

    t.Host().Answered(code == DYN_OK ? ShowReal(seen) : CodeText(code));
    ExpectUntouched(t, code, AnswerBool(answer, 2), function);
    if (code == DYN_OK)
        *number = seen;
    return code;
}

} // namespace

int StudentHistogram::Mean(double *us) const
{
    const json &answer = Call("histogram_mean({})", {*this, kNotNull});

    return AnswerReal(*t_, answer, "histogram_mean", us);
}

int StudentHistogram::Merge(const StudentHistogram &from)
{
    return Code("histogram_merge({}, {})", {*this, from});
}

int StudentHistogram::FanoutOver(uint32_t calls, uint64_t us,
                                 double *share) const
{
    const json &answer =
        Call("fanout_over({}, calls {}, {} us)", {*this, calls, us, kNotNull});

    return AnswerReal(*t_, answer, "fanout_over", share);
}

int StudentHistogram::FanoutPercentile(uint32_t calls, uint32_t per_million,
                                       uint64_t *us) const
{
    const json &answer = Call("fanout_percentile({}, calls {}, {})",
                              {*this, calls, per_million, kNotNull});

    return OneNumber(*t_, answer, "fanout_percentile", us, {"", " us"});
}

uint64_t StudentBucket(Trial &t, uint64_t us)
{
    return RecordNumber(t, CallStudent(t, "histogram_bucket({} us)", {us}));
}

int StudentBounds(Trial &t, uint64_t bucket, uint64_t *least_us,
                  uint64_t *most_us)
{
    const json &answer =
        CallStudent(t, "histogram_bounds({})", {bucket, kNotNull, kNotNull});
    const int code = AnswerCode(answer, 0);
    const uint64_t min_us = AnswerUint(answer, 1),
                   max_us = AnswerUint(answer, 2);

    t.Host().Answered(code == DYN_OK ? Format("{} .. {} us", min_us, max_us)
                                     : CodeText(code));
    ExpectUntouched(t, code, AnswerBool(answer, 3), "histogram_bounds");
    if (code == DYN_OK) {
        *least_us = min_us;
        *most_us = max_us;
    }
    return code;
}

int StudentBudget(Trial &t, uint32_t calls, uint32_t per_million,
                  uint32_t *calls_per_million)
{
    const json &answer =
        CallStudent(t, "fanout_budget(calls {}, {} slow pages per million)",
                    {calls, per_million, kNotNull});
    uint64_t seen;
    const int code = OneNumber(t, answer, "fanout_budget", &seen);

    *calls_per_million = static_cast<uint32_t>(seen);
    return code;
}

void ExpectHistogramNullsRefused(Trial &t)
{
    StudentHistogram histogram(t);
    const int h = histogram.Handle();

    t.ExpectCode(DYN_OK, histogram.Record(70, 2), "histogram_record");
    CloseNull(t, "histogram");
    ExpectNullsRefused(
        t,
        {{"histogram_bounds(1, NULL, &most)", {1, nullptr, 0}},
         {"histogram_bounds(1, &least, NULL)", {1, 0, nullptr}},
         {"histogram_open(NULL)", {nullptr}},
         {"histogram_record(NULL, 1, 1)", {nullptr, 1, 1}},
         {"histogram_count(NULL)", {nullptr}, NullCall::kCount},
         {"histogram_over(NULL, 0)", {nullptr, 0}, NullCall::kCount},
         {"histogram_percentile(NULL, 1, &us)", {nullptr, 1, 0}},
         {"histogram_percentile(histogram, 1, NULL)", {h, 1, nullptr}},
         {"histogram_mean(NULL, &us)", {nullptr, 0}},
         {"histogram_mean(histogram, NULL)", {h, nullptr}},
         {"histogram_merge(NULL, histogram)", {nullptr, h}},
         {"histogram_merge(histogram, NULL)", {h, nullptr}},
         {"histogram_encode(NULL, ...)", {nullptr, 100, 0}},
         {"histogram_encode(histogram, NULL, 1, &length)", {h, nullptr, 0}},
         {"histogram_encode(histogram, bytes, 100, NULL)", {h, 100, 1}},
         {"histogram_decode(NULL, bytes, 20)",
          {nullptr, Binary(std::string(20, '\0'))}},
         {"histogram_decode(&histogram, NULL, 1)", {t.NextHandle(), nullptr}}});
}

void ExpectFanoutNullsRefused(Trial &t)
{
    StudentHistogram histogram(t);
    const int h = histogram.Handle();

    t.ExpectCode(DYN_OK, histogram.Record(70, 2), "histogram_record");
    ExpectNullsRefused(
        t, {{"fanout_over(NULL, 1, 1, &share)", {nullptr, 1, 1, 0}},
            {"fanout_over(histogram, 1, 1, NULL)", {h, 1, 1, nullptr}},
            {"fanout_percentile(NULL, 1, 1, &us)", {nullptr, 1, 1, 0}},
            {"fanout_percentile(histogram, 1, 1, NULL)", {h, 1, 1, nullptr}},
            {"fanout_budget(1, 1, NULL)", {1, 1, nullptr}}});
}

} // namespace judge
