"""The exception whose message the project's Python tools show to the user."""


class UserError(Exception):
    """An error with a one-sentence message that states the problem and its fix."""
