"""Types and helpers shared by all packages of the grader.

cleanup      removes folders with untrusted contents
disk         detects and reports a full disk or a read-only folder
errors       exceptions whose messages are shown to the user
git_clean    keeps git clean from deleting grades
options      the grading options of the command line and the pytest plugin
other_rules  the messages about a class whose rules this kit does not have
paths        the output folder and the paths of built programs
privacy      keeps the grader's files away from other users
string_enum  the base class of string-valued enums
students     students and the locations of their submissions
submission   the files of one submission
text         sanitizes and formats text for output
toolchain    locates Python, the compiler and the sandbox's tools
working_folder the folder from which staff run the commands on a page or in a log
"""
