"""The command line: argument parsing and the commands themselves."""

from grader.cli.parser import main

__all__ = ["main"]
