#include "scenario/message_pattern.h"

#include "judge/support/format.h"
#include "judge/support/lab_file.h"

extern "C" {
#include "wire/wire.h"
}

#include <algorithm>

namespace judge
{

std::string KindWord(int kind)
{
    std::string word = message_label(message_kind(kind));

    std::ranges::replace(word, ' ', '-');
    return word == "?" ? "malformed" : word;
}

std::vector<std::string> KindWords()
{
    std::vector<std::string> words = {
#define MESSAGE_KIND(number, name, label, fields, text) KindWord(number),
#include "dynamo/message.def"
        KindWord(0)};

    // Accept the labels of all labs, because a scenario is parsed before its
    // `cluster` line selects one.
    words.insert(words.end(), DeclaredLabels().begin(), DeclaredLabels().end());
    return words;
}

std::string OrdinalWord(size_t position)
{
    const char *const suffixes[] = {"th", "st", "nd", "rd"};
    const bool regular = position % 10 > 3 || position / 10 % 10 == 1;

    return std::to_string(position) + suffixes[regular ? 0 : position % 10];
}

std::string MessageDescription(size_t position, const std::string &kind,
                               uint32_t from, uint32_t to)
{
    return Format("{}{} from {} to {}",
                  position > 1 ? OrdinalWord(position) + " " : "", kind, from,
                  to);
}

} // namespace judge
