"""The stored result of each submission.

statuses    enums for verdicts, kinds, statuses and faults
score       turns verdicts, points and decisions into a score
grouping    groups failed tests by their rule and source line
report_fields the fields of a failure report
traces      compresses the trace of a failed run for the result file
result      the JSON format, and atomic updates of a result file
attempts    orders the attempts of one student
attempt_log lists those attempts, and stores the instructor's choice
unfinished  records the submissions that a run has not graded yet
reader      reads all results in a folder
file_store  stores submitted files by content hash
input_paths remembers the downloads and rosters to hide from student code
json_lines  reads and writes files that git can union-merge
settings    the choices that are remembered for a class, such as waivers
course_secret the secret from which a course's seeds and check-off sheets derive
seeds       a class's secret seeds, and the seeds that are derived from them
shard_log   records which shards of a class have finished
sources     lists the kit's source files by their role in grading
provenance  the kit, compiler and options that produced a grade
version     hashes the kit's sources and programs
release_hashes records the hashes of a release's sources
folders     creates and locks the work folder and the output folder
"""
