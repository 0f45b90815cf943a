// format.h: strings that are shared by the writers and readers of traces.
#pragma once

#include <cstddef>

namespace judge
{

// Keys and values longer than this are truncated and end with "...(N bytes)".
constexpr size_t kTracedBytes = 60;

// The size of the version at the start of a register's record.
constexpr size_t kRecordVersionBytes = 12;

// The prefix of a note that contains a line printed by student code.
constexpr char kPrints[] = "prints: ";

// The prefix of the note that is logged when a node's reported values change.
constexpr char kReports[] = "reports: ";

// The prefix of a note about a reply that no client receives.
constexpr char kIgnoredReply[] = "env_reply has no effect: ";

// The prefix of a note about a message that the library refused to send.
constexpr char kNotSent[] = "not sent: ";

// The prefix of a note that records an administrator's request.
constexpr char kAdminCommand[] = "administrator command: ";

// Prefixes of the notes that record client requests and replies in single-node
// tests.
constexpr char kClientRequest[] = "client request: ";
constexpr char kClientReply[] = "replies with ";

// The prefix of a note about a crash in the middle of a handler.
constexpr char kPowerFails[] = "the power fails before ";

// The notes that mark the start and the end of Byzantine behaviour.
constexpr char kStartsLying[] = "starts lying";
constexpr char kStopsLying[] = "stops lying";

// The note that the library writes when a timer fires that it did not set.
constexpr char kForeignTimer[] = "this timer was not set through pending.h";

// The text of a violation refers to operations as "op 3" and to events as
// "#178". The story of a failure includes everything that is referenced
// this way.
constexpr char kOperationPrefix[] = "op ";
constexpr char kEventPrefix[] = "#";

// The values of "what" in a "fail" event.
constexpr char kFailedByFullDisk[] = "full";
constexpr char kFailedBySync[] = "sync";

} // namespace judge
