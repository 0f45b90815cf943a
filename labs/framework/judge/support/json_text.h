// json_text.h: serializes JSON whose strings may contain invalid UTF-8.
#pragma once

#include <nlohmann/json.hpp>
#include <string>

namespace judge
{

enum class JsonCharset { Utf8, Ascii };

// Like json::dump, but replaces invalid UTF-8 with U+FFFD instead of throwing.
// Use it for any text that comes from a user, a file name or student code.
template <class Json>
std::string JsonText(const Json &value, JsonCharset charset = JsonCharset::Utf8)
{
    return value.dump(-1, ' ', charset == JsonCharset::Ascii,
                      Json::error_handler_t::replace);
}

} // namespace judge
