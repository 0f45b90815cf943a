// story_phrases.h: the phrases from which a story's sentences are built.
#pragma once

#include "trace/story_scope.h"

#include <set>
#include <string>
#include <vector>

namespace judge
{

// Capitalises `clause`, and appends it to `text` as a sentence.
void AppendSentence(std::string *text, std::string clause);

// Returns "a", "a and b" or "a, b and c".
std::string ListPhrase(const std::vector<std::string> &items);

// Returns "node 1" or "nodes 1, 3 and 4".
std::string NodesPhrase(const std::set<uint64_t> &nodes);

// Returns a clause with the nodes as its subject. `predicate` must start with a
// singular verb, such as "stores" or "is", which is pluralised if necessary.
std::string NodesClause(const std::set<uint64_t> &nodes, std::string predicate);

// Returns " for key y", or nothing if the event concerns the story's only key.
std::string KeySuffix(const StoryScope &scope, size_t index);

// Describes the values that a send or put event carries, as in: "a" and "b".
// Returns an empty string for a message that carries none.
std::string ValuesPhrase(const StoryScope &scope, const TraceEvent &event);

// Describes a put or delete event, as in: stores "a" as a hint for node 3
std::string WritePhrase(const StoryScope &scope, size_t index);

// Describes the result of a put or delete event, for StoryStep::holds.
std::string HoldsPhrase(const StoryScope &scope, size_t index);

// Describes the message of a send event, as in: "store" with "a"
std::string MessagePhrase(const StoryScope &scope, size_t send);

// Returns " (the reply to #12)". BuildStory replaces the event with its step.
std::string ReplyRemark(const MessageRelation &relation);

// Names the timer of a timer or fire event, as in: the retry timer
std::string TimerPhrase(const TraceEvent &event);

// Names an operation, as in: the put of "a"
std::string OperationPhrase(const StoryScope &scope, uint64_t op);

} // namespace judge
