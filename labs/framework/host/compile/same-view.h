#pragma GCC system_header
// Makes student code see the same feature tests on every machine, whatever
// files exist there and whichever version of gcc is installed.
#undef __has_include
#define __has_include(file) 0
#undef __has_include_next
#define __has_include_next(file) 0
#undef __has_c_attribute
#define __has_c_attribute(name) 0
#undef __has_feature
#define __has_feature(name) 0
#undef __has_extension
#define __has_extension(name) 0
// A host has one thread. Thread-local variables become ordinary variables, so
// that they can be write-protected.
#define _Thread_local
#define __thread
