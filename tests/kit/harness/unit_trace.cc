// unit_trace.cc: unity build of the trace tests.
#include "trace_causality_test.cc"
#include "trace_faulty_event_test.cc"
#include "trace_page_test.cc"
#include "trace_reader_test.cc"
#include "trace_shiviz_test.cc"
#include "trace_suspect_events_test.cc"
#include "trace_terminal_text_test.cc"
