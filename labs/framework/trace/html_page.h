// html_page.h: renders a trace as a self-contained HTML page.
#pragma once

#include <string>

namespace judge
{

// Renders the trace `jsonl` as the HTML page that will be saved at `path`. The
// page links to the handout that the trace names, if that file exists in the
// working directory and `path` is not empty. `folder` contains page.html and
// the files that it includes. Throws std::runtime_error if the trace is invalid
// or a template file is missing.
std::string
TracePage(const std::string &jsonl, const std::string &path,
          const std::string &folder = "labs/framework/trace/viewer");

// Returns the JSON that the page's scripts need in addition to the trace: the
// descriptions, handlers and causes of its events.
std::string TracePageLinks(const std::string &jsonl);

// Escapes JSON for embedding in a <script> element, so that no string in it can
// close the element or open a comment.
std::string JsonForScript(const std::string &json);

// Escapes text for use in HTML content or in an attribute value.
std::string TextForHtml(const std::string &text);

} // namespace judge
