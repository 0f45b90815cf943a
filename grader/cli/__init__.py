"""The command line.

parser      argument parsing and main()
commands    one function per command
examples    assembles example submissions
autograder  packages the Gradescope autograder and locates its submission
installed   runs make for the installed dynamo-labs command
"""

from grader.cli.parser import main

__all__ = ["main"]
