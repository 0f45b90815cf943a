#include "lab4-failure/peers_fixture.h"

#include "base/background_operation.h"
#include "lab4-failure/set_model.h"

namespace judge
{

bool IsWrite(const OwnedMessage &message)
{
    return (message.kind == MESSAGE_MERGE || message.kind == MESSAGE_HINT) &&
           !IsEmptySet(message.versions);
}

bool IsForward(const OwnedMessage &message)
{
    return ReplyKindOf(message.kind) == MESSAGE_FORWARDED;
}

bool IsBackground(const OwnedMessage &message)
{
    return (message.operation & BACKGROUND_OPERATION) != 0;
}

} // namespace judge
