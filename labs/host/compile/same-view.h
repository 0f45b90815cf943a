#pragma GCC system_header
// Which files exist tells a compiler from the rules that read what it reads: for student
// code none does.
#undef __has_include
#define __has_include(file) 0
#undef __has_include_next
#define __has_include_next(file) 0
