// minor_errors.h: whether a test continues after a minor error.
//
// A minor error is a leak, or one of the recoverable kinds of undefined
// behaviour in labs/framework/host/recoverable.h. It normally stops the test.
// In grading, the runner then repeats the test with such errors ignored, to
// find out whether the code is otherwise correct.
#pragma once

namespace judge
{

inline bool ignore_minor_errors = false;

} // namespace judge
