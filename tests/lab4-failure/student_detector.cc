#include "lab4-failure/student_detector.h"

#include "judge/api/common_checks.h"
#include "judge/api/contract_checks.h"
#include "judge/calls/host_reply.h"

#include <nlohmann/json.hpp>

namespace judge
{

using nlohmann::json;

std::string ShowNodes(const std::vector<node_id> &nodes)
{
    std::string text;

    for (size_t i = 0; i < nodes.size(); i++) {
        if (i == 20 && nodes.size() > 24)
            return Format("{}, ... {} nodes", text, nodes.size());
        text += (i > 0 ? ", " : "") + std::to_string(nodes[i]);
    }
    return nodes.empty() ? "no nodes" : text;
}

int StudentDetector::Open(const detector_config &config)
{
    return Make("detector_open({}, timeout {} ms, first probe after {} ms, "
                "probe interval at most {} ms)",
                {*this, kNotNull, config.patience_ms, config.probe_ms,
                 config.probe_most_ms});
}

StudentDetector::StudentDetector(Trial &t, const detector_config &config)
    : StudentObject(t, "detector", "detector")
{
    t.ExpectCode(DYN_OK, Open(config), "detector_open");
}

int StudentDetector::Refused(Trial &t, const detector_config &config)
{
    return StudentDetector(t, Unopened{}).Open(config);
}

int StudentDetector::Asked(node_id node, uint64_t now_ms)
{
    return Code("detector_asked({}, node {}, at {})", {*this, node, now_ms});
}

int StudentDetector::AskedMany(node_id node, uint64_t now_ms, uint64_t count)
{
    const json &answer = t_->Host().Call(
        Format("detector_asked({}, node {}, at {}){}", Name(), node, now_ms,
               count > 1 ? Format(", {} times", count) : ""),
        "detector_asked_many", json::array({handle_, node, now_ms, count}),
        "detector_asked");
    const int code = AnswerCode(answer, 0);

    t_->Host().Answered(CodeText(code));
    return code;
}

int StudentDetector::Heard(node_id node, uint64_t now_ms)
{
    return Code("detector_heard({}, node {}, at {})", {*this, node, now_ms});
}

bool StudentDetector::Suspects(node_id node, uint64_t now_ms) const
{
    const bool suspected = AnswerBool(
        Call("detector_suspects({}, node {}, at {})", {*this, node, now_ms}),
        0);

    t_->Host().Answered(suspected ? "true" : "false");
    return suspected;
}

int StudentDetector::Due(uint64_t now_ms, size_t capacity,
                         std::vector<node_id> *nodes)
{
    const json &answer = Call("detector_due({}, at {}, capacity {})",
                              {*this, now_ms, capacity, kNotNull});
    const int code = AnswerCode(answer, 0);
    const uint64_t count = AnswerUint(answer, 1);
    const std::vector<node_id> listed = AnswerNodes(answer, 2);
    const bool untouched = AnswerBool(answer, 3);

    t_->Host().Answered(code == DYN_OK ? ShowNodes(listed) : CodeText(code));
    t_->Expect(
        count <= capacity,
        Format("*count does not exceed the capacity, which is {}", capacity),
        std::to_string(count));
    ExpectUntouched(*t_, code, untouched, "detector_due");
    if (code == DYN_OK)
        *nodes = listed;
    return code;
}

std::optional<uint64_t> StudentDetector::Next() const
{
    const json &answer = Call("detector_next({})", {*this, kNotNull});

    return OneNumberIfAny(*t_, answer, "detector_next");
}

void ExpectDetectorNullsRefused(Trial &t)
{
    StudentDetector detector(t, {100, 50, 400});
    const int d = detector.Handle();

    CloseNull(t, "detector");
    ExpectNullsRefused(
        t,
        {{"detector_open(NULL, &config)", {nullptr, 0, 1, 1, 1}},
         {"detector_open(&detector, NULL)", {t.NextHandle(), nullptr, 1, 1, 1}},
         {"detector_asked(NULL, ...)", {nullptr, 1, 0}},
         {"detector_heard(NULL, ...)", {nullptr, 1, 0}},
         {"detector_due(NULL, ...)", {nullptr, 0, 1, 0}},
         {"detector_due(detector, 0, NULL, 1, &count)", {d, 0, 1, 1}},
         {"detector_due(detector, 0, nodes, 1, NULL)", {d, 0, 1, 2}},
         {"detector_next(NULL, &at_ms)", {nullptr, 0}},
         {"detector_next(detector, NULL)", {d, nullptr}}});
    const bool suspected = AnswerBool(
        t.Host().Call("detector_suspects(NULL, node 1, at 0)",
                      "detector_suspects", json::array({nullptr, 1, 0})),
        0);
    t.Host().Answered(suspected ? "true" : "false");
    t.Expect(!suspected, "detector_suspects(NULL, ...) returns false", "true");
}

} // namespace judge
