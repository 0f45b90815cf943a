"""Defines the exception that is raised when a handout cannot be built."""

from labs.course.errors import UserError


class HandoutError(UserError):
    """An error in building a handout. The message has no trailing full stop."""
