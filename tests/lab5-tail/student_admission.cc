#include "lab5-tail/student_admission.h"

#include "judge/api/common_checks.h"
#include "judge/calls/host_reply.h"

#include <nlohmann/json.hpp>

namespace judge
{

using nlohmann::json;

int StudentAdmission::OpenWith(const admission_config &config)
{
    return Make(
        Format("admission_open({}, period {} us, start {} us, window {}, {} of "
               "requests within {} us, at most {} slices, patience {})",
               Name(), config.period_us, config.begin_us, config.window,
               ShowShare(config.per_million), config.threshold_us, config.most,
               config.patience),
        "admission_open",
        json::array({handle_, 0, config.begin_us, config.period_us,
                     config.window, config.per_million, config.threshold_us,
                     config.most, config.patience}));
}

StudentAdmission::StudentAdmission(Trial &t, const admission_config &config)
    : StudentAdmission(t, Unopened{})
{
    t.ExpectCode(DYN_OK, OpenWith(config), "admission_open");
}

int StudentAdmission::Open(Trial &t, const admission_config &config,
                           std::optional<StudentAdmission> *admission)
{
    StudentAdmission proxy(t, Unopened{});
    const int code = proxy.OpenWith(config);

    if (code == DYN_OK && admission != nullptr)
        admission->emplace(proxy);
    return code;
}

int StudentAdmission::Note(uint64_t now_us, uint64_t us)
{
    return Code("admission_note({}, at {} us, latency {} us)",
                {*this, now_us, us});
}

int StudentAdmission::Take(uint64_t now_us)
{
    return Code("admission_take({}, at {} us)", {*this, now_us});
}

int StudentAdmission::Slices(uint64_t now_us, uint32_t *slices)
{
    const json &answer =
        Call("admission_slices({}, at {} us)", {*this, now_us, kNotNull});
    uint64_t seen;
    const int code = OneNumber(*t_, answer, "admission_slices", &seen);

    *slices = static_cast<uint32_t>(seen);
    return code;
}

void ExpectAdmissionNullsRefused(Trial &t)
{
    StudentAdmission admission(t, {0, 100, 2, 990000, 50, 4, 3});
    const int a = admission.Handle();

    CloseNull(t, "admission");
    ExpectNullsRefused(
        t, {{"admission_open(NULL, &config)",
             {nullptr, 0, 0, 100, 2, 990000, 50, 4, 3}},
            {"admission_open(&admission, NULL)",
             {t.NextHandle(), nullptr, 0, 100, 2, 990000, 50, 4, 3}},
            {"admission_note(NULL, 0, 1)", {nullptr, 0, 1}},
            {"admission_take(NULL, 0)", {nullptr, 0}},
            {"admission_slices(NULL, 0, &slices)", {nullptr, 0, 0}},
            {"admission_slices(admission, 0, NULL)", {a, 0, nullptr}}});
}

} // namespace judge
