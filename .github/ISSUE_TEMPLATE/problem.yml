name: Report a problem
description: A wrong verdict, a command that fails, or a mistake in a handout or the manual.
body:
  - type: markdown
    attributes:
      value: |
        We especially want to hear about **wrong code that passes** and **correct code that fails**.

        Issues are public. **If you are a student in a class, do not post your code.** Describe it in words, and ask your instructor about your grade. If you teach, do not post students' names, grades or code.
  - type: dropdown
    id: kind
    attributes:
      label: What kind of problem is it?
      options:
        - Wrong code passes the tests
        - Correct code fails a test
        - A handout, a hint or a failure report is wrong or unclear
        - Installation or another command fails
        - Grading or a course platform
        - Something else
    validations:
      required: true
  - type: input
    id: place
    attributes:
      label: Lab and step
      description: Leave this empty if the problem is not about a lab.
      placeholder: Lab 3, step 9
  - type: textarea
    id: problem
    attributes:
      label: What did you do, and what did you expect?
      description: For a wrong verdict, explain why the code is wrong or correct.
    validations:
      required: true
  - type: textarea
    id: output
    attributes:
      label: Command and output
      description: For a failed test, include the report's `Again` line, which repeats the case. Remove any lines of your code if you are in a class.
      render: text
  - type: textarea
    id: version
    attributes:
      label: Version
      description: Paste the output of `make version` or `dynamo-labs --version`, and name your Linux distribution.
      render: text
    validations:
      required: true
