// format.h: builds messages with the syntax of std::format.
#pragma once

#include <format>
#include <string>
#include <string_view>
#include <type_traits>

namespace judge
{

// Enums are formatted as numbers, since the contracts use them for constants.
template <class T>
using FormattedAs =
    std::conditional_t<std::is_enum_v<T>, std::underlying_type<T>,
                       std::type_identity<T>>::type;

std::string VFormat(std::string_view format, std::format_args arguments);

// Use this instead of std::format, which compiles the whole formatting library
// into every unit that calls it. A short concatenation is faster, so prefer it
// in code that runs for every simulated event.
template <class... Args>
std::string Format(std::format_string<FormattedAs<Args>...> format,
                   const Args &...arguments)
{
    return VFormat(format.get(),
                   std::make_format_args(
                       static_cast<const FormattedAs<Args> &>(arguments)...));
}

} // namespace judge
