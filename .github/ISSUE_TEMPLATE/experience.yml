name: Share your experience
description: Tell us how long a lab took, and where you or your students got stuck.
body:
  - type: markdown
    attributes:
      value: |
        The hours in the handouts are estimates from line and word counts, so a report on even one lab helps. Unfinished labs count too.

        Issues are public. **If you are a student in a class, do not post your code.** If you teach, do not post students' names, grades or code.
  - type: dropdown
    id: role
    attributes:
      label: How did you use the kit?
      options:
        - I studied on my own
        - I took a class
        - I taught a class
    validations:
      required: true
  - type: input
    id: lab
    attributes:
      label: Lab
      description: Name the track, and any parts that you skipped.
      placeholder: Lab 2, core track, without the side trips
    validations:
      required: true
  - type: input
    id: hours
    attributes:
      label: Hours
      description: Include reading and debugging. For a class, give the median and the number of students.
    validations:
      required: true
  - type: textarea
    id: step
    attributes:
      label: Which step took longest, or where did you stop?
      description: What was difficult, and what helped?
  - type: textarea
    id: verdicts
    attributes:
      label: Did wrong code pass, or correct code fail?
      description: Name the test, and describe the code in words.
  - type: textarea
    id: version
    attributes:
      label: Version
      description: Paste the output of `make version`.
      render: text
    validations:
      required: true
