"""Schedules, builds and judges submissions.

scheduler        the queue of submissions and its worker threads
plan             the parameters of one grading run
sharding         divides a class among several machines
progress         progress lines and the final summary
job              the description of one submission to grade
fork_server      runs each job in its own process
worker           the entry point of that process, which runs pytest
pytest_hooks     the options and hooks of the pytest plugin
pytest_items     pytest items for the build and the graded tests
recorder         stores outcomes in the result file
staff_report     adapts a report's commands and links for the staff
kit_watch        detects that the kit changed during grading
written_work     stores written answers with the result
submission_run   builds one submission and runs its tests
host_tests       runs tests on one host, with retries
puzzle_run       grades the answer to a puzzle
reference_check  detects random cases that the reference solution fails too
follow_up        updates a result with the reruns of its failed tests
second_grading   grades again with the student's files from earlier labs
faulty_files     finds the files of this lab that cause failures in other parts
evidence         tests a file as the only student file
call_graph       finds the dependencies between the source files of a host
reruns           reruns tests with reference files in place of the student's
backend          machine-dependent operations, which tests replace
build            compiles a submission and classifies build failures
known_good       checks the tools and the sandbox with files that must work
builder          runs the builds of one submission within a time limit
trial_builds     builds a class's submissions without grading them
selection        the versions of the files that a host is built from
fallbacks        replaces files that do not build, and chooses each grading's files
lost_helpers     recognizes files that only lack a helper of a replaced file
reference_files  the files that come from the reference solution for a whole class
judge_launcher   starts judges with the options and seeds of one submission
judge_process    runs a judge and reads its verdicts
judge_check      checks that lab.toml and the judges list the same tests
time_budget      the total time limit of a submission
machine_faults   distinguishes faults of the machine from faults of the student
"""
