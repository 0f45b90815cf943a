"""The exception whose text the project's Python tools show to their users."""


class UserError(Exception):
    """One sentence that says what is wrong and how to correct it."""
