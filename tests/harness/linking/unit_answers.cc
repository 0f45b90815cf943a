// unit_answers.cc: unity build of the code for host replies, trace parsing and
// verdict output.
#include "harness/api/placement_model.cc"
#include "harness/api/stored_hints.cc"
#include "harness/base/bytes.cc"
#include "harness/base/encoding_text.cc"
#include "harness/host/host_reply.cc"
#include "harness/host/session.cc"
#include "harness/report/stub_finder.cc"
#include "harness/report/todo_list.cc"
#include "harness/report/verdict_printer.cc"
#include "harness/trace/html_page.cc"
#include "harness/trace/reader.cc"
#include "harness/trace/violation_event.cc"
