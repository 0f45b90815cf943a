"""Exceptions whose messages the command line shows to the user."""

from labs.course.errors import UserError

GraderError = UserError


class StoreError(GraderError):
    """Raised when a result cannot be read or written, for example on a full disk."""


class NoSandbox(GraderError):
    """Raised if student code cannot be isolated. main() appends instructions for
    running the code anyway."""
