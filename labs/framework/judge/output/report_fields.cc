#include "judge/output/report_fields.h"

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
            object[name] = text->substr(0, kMaxBytes);
    for (const auto &[name, list] :
         {std::pair{"calls", &fields.calls}, {"story", &fields.story}})
        for (size_t i = list->size() - std::min(list->size(), kMaxItems);
             i < list->size(); i++)
            object[name].push_back((*list)[i].substr(0, kMaxBytes));
    return object.dump(-1, ' ', false,
                       nlohmann::json::error_handler_t::replace);
}

} // namespace judge
