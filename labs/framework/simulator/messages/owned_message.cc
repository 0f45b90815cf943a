#include "simulator/owned_message.h"

#include "simulator/node_host.h"

extern "C" {
#include "wire/wire.h"
}

namespace judge
{
namespace
{

template <class T>
void CopyInto(const T &from, T *to)
{
    *to = from;
}

void CopyInto(const slice &from, std::string *to)
{
    *to = View(from);
}

void CopyInto(const std::string &from, slice *to)
{
    *to = Slice(from);
}

} // namespace

OwnedMessage Owned(const message &borrowed)
{
    OwnedMessage owned;

    owned.kind = borrowed.kind;
#define MESSAGE_FIELD(number, type, name, text)                                \
    CopyInto(borrowed.name, &owned.name);
#include "dynamo/message.def"
    return owned;
}

std::string BytesOf(const OwnedMessage &owned)
{
    message borrowed = {};

    borrowed.kind = owned.kind;
#define MESSAGE_FIELD(number, type, name, text)                                \
    CopyInto(owned.name, &borrowed.name);
#include "dynamo/message.def"
    std::string bytes(message_encode(&borrowed, nullptr, 0), '\0');
    message_encode(&borrowed, reinterpret_cast<uint8_t *>(bytes.data()),
                   bytes.size());
    return bytes;
}

std::string ProblemOf(slice bytes)
{
    char text[MESSAGE_PROBLEM_SIZE] = "";

    message_problem(bytes, text);
    return text;
}

} // namespace judge
