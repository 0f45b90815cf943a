// unit_trace.cc: the tests of traces, compiled as one.
#include "trace_causality_test.cc"
#include "trace_page_test.cc"
#include "trace_reader_test.cc"
#include "trace_shiviz_test.cc"
#include "trace_suspect_events_test.cc"
#include "trace_terminal_text_test.cc"
