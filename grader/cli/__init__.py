"""The command line.

parser          argument parsing and main()
NAME_parser     the options of the commands in NAME, which is imported only if one runs
shared_parser   the options that several commands accept
constants       values that the parser shares with the commands
arguments       turns shared options into labs, folders and stored results
class_setup     decides which parts, points and questions apply to a class
stored_options  combines a lab's stored options with the command line
init            the init command
handout         the handout command
folder_guard    protects what a command stores from other users and from git clean
secret_guard    protects and replaces the course's secret, and detects its reuse
download_check  checks which lab and track a download is for
kit_check       stops a command whose kit does not fit the stored grades
rules_guard     stops a command that would run the code of a class with other rules
rules_switch    names the students whose files would not build with the current rules
binary_guard    stops a release that lacks the binaries that some students need
unsandboxed     words the command that disables the sandbox
survey          infers which lab and track one submission is for
grade           the grade command
one_student     turns an emailed archive or file into a student's attempt
stored_files    the regrade, test and extract commands
rerun_output    prints and draws the failures that the test command finds
collect         the collect command
import_files    the part of collect that fills in a platform's export
sync            the sync command
checkoffs       the checkoffs command
commands        the other commands
output          writes the gradebook and the pages, and prints warnings
examples        assembles example submissions
gradescope      the package-gradescope command
gradescope_check  stops package-gradescope if its zip file would not work
gradescope_run  the gradescope-run command
autograder      writes the zip file of the Gradescope autograder
installed       runs make to build what a command needs
"""

from grader.cli.parser import main

__all__ = ["main"]
