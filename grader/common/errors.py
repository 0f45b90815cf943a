"""The exceptions whose text the command line shows to its user."""

from labs.course.errors import UserError

GraderError = UserError


class StoreError(GraderError):
    """A result could not be written (disk full, no permission)."""
