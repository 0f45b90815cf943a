"""The error that all steps of building a handout raise."""

from labs.course.errors import UserError


class HandoutError(UserError):
    """An error in building a handout. The message has no trailing full stop."""
