#pragma GCC system_header
// Make __has_include always false in student code. Otherwise the code could
// test for a file that exists only temporarily, and so present different text
// to the compiler and to source-rules.awk.
#undef __has_include
#define __has_include(file) 0
#undef __has_include_next
#define __has_include_next(file) 0
