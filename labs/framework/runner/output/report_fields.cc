#include "runner/output/report_fields.h"

#include "judge/support/json_text.h"
#include "judge/support/printable.h"

#include <algorithm>
#include <nlohmann/json.hpp>

namespace judge
{

std::string ReportFieldsJson(const ReportFields &fields)
{
    constexpr size_t kMaxBytes = 1000, kMaxItems = 16;
    nlohmann::json object = nlohmann::json::object();

    for (const auto &[name, text] : {std::pair{"rule", &fields.rule},
                                     {"expected", &fields.expected},
                                     {"event", &fields.event},
                                     {"seen", &fields.seen},
                                     {"again", &fields.again},
                                     {"setting", &fields.setting}})
        if (!text->empty())
            object[name] = Utf8Prefix(*text, kMaxBytes);
    for (const auto &[name, list] :
         {std::pair{"calls", &fields.calls}, {"story", &fields.story}})
        for (size_t i = list->size() - std::min(list->size(), kMaxItems);
             i < list->size(); i++)
            object[name].push_back(Utf8Prefix((*list)[i], kMaxBytes));
    return JsonText(object);
}

} // namespace judge
