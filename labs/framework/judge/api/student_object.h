// student_object.h: the base class of test-side proxies for objects in the
// student's code, such as a clock or a tree.
#pragma once

#include "judge/api/graded_test.h"
#include "judge/api/student_call.h"
#include "judge/support/bytes.h"
#include "judge/support/contract.h"

#include <functional>
#include <memory>
#include <optional>
#include <string>

namespace judge
{

// The result of a call to an encoding function.
struct Encoded {
    int code = 0;
    uint64_t length = 0;
    std::string bytes; // valid if the call succeeded and length <= capacity
};

// A named object in the host. It is closed automatically at the end of the
// trial.
class StudentObject
{
  public:
    std::string Name() const
    {
        return noun_ + " " + std::to_string(handle_);
    }
    int Handle() const
    {
        return handle_;
    }
    // As an argument, the object is shown by name and sent as its handle.
    operator CallArgument() const
    {
        return {Name(), handle_};
    }
    void Close();

  protected:
    // Tag type for constructors that do not create the object in the host.
    struct Unopened {
    };

    // `prefix` is the common prefix of the object's C functions, such as
    // "vclock".
    StudentObject(Trial &t, const char *noun, const char *prefix);
    // Uses `handle` instead of the trial's next free handle.
    StudentObject(Trial &t, const char *noun, const char *prefix, int handle);

    // In the methods below, `pattern` and `arguments` are as in CallStudent.
    const nlohmann::json &Call(std::string_view pattern,
                               CallArguments arguments) const;
    // Calls a function that returns an error code.
    int Code(std::string_view pattern, CallArguments arguments) const;
    // Calls a function that returns an unsigned number.
    uint64_t Number(std::string_view pattern, CallArguments arguments) const;
    // Creates the object by calling a function whose reply is [code, created].
    // Returns the code. The object needs closing only if the code is DYN_OK.
    int Make(std::string_view pattern, CallArguments arguments);
    // Like Make, but fails the test unless the call returns DYN_OK.
    void CreateOrFail(std::string_view pattern, CallArguments arguments);

    // These overloads take their arguments like Session::Call.
    int Code(const std::string &text, const std::string &function,
             const nlohmann::json &arguments) const;
    int Make(const std::string &text, const std::string &function,
             const nlohmann::json &arguments);

    // Marks the object as open, so that it is closed at the end of the trial.
    void CloseAtEnd();

    // Encodes the object with PREFIX_encode, which must succeed.
    std::string Bytes() const;
    // Encodes the object with PREFIX_encode. If `capacity` is nullopt, queries
    // the required size first.
    Encoded EncodeInto(std::optional<uint64_t> capacity) const;
    // Calls the encoding function `function` with `arguments` and a buffer of
    // `capacity` bytes. `text` describes the arguments in failure reports.
    Encoded EncodeBy(const std::string &function, const std::string &text,
                     nlohmann::json arguments, uint64_t capacity) const;

    Trial *t_;
    std::string noun_, prefix_;
    int handle_;
    std::shared_ptr<bool> open_ = std::make_shared<bool>(false);

  private:
    // Checks the reply of the last step, which tried to create the object.
    int RecordCreation(const nlohmann::json &reply);
};

// Calls `encode` with buffers that are too small, exactly large enough, and
// larger. Checks the return code and the length, and also the bytes unless
// `expected` is empty.
void ExpectCapacityChecked(
    Trial &t, const std::string &function, uint64_t length,
    const std::function<Encoded(uint64_t capacity)> &encode,
    const std::string &expected = "");

} // namespace judge
