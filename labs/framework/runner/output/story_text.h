// story_text.h: formats a story (trace/story.h) for a failure report.
#pragma once

#include "runner/output/report_layout.h"
#include "trace/story.h"

#include <cstddef>
#include <cstdint>

namespace judge
{

// Formats the story for a full report, with event numbers and debug output.
FormattedReport FormatStory(const Story &story);

// Formats as many of the most important steps as fit in `max_lines` lines. The
// essential steps are always included, and so are the steps mentioned in the
// first `seen_size` bytes of the story's sentence.
FormattedReport FormatShortStory(const Story &story, size_t max_lines,
                                 size_t seen_size = SIZE_MAX,
                                 size_t columns = kColumns);

} // namespace judge
