"""The backend for tests that grade with the real compiler, sandbox and judges."""

from grader.run.backend import Backend
from tests.thorough import is_thorough


class NeverBusyBackend(Backend):
    """The real backend, except that it ignores the load from other tests. To save time,
    it builds the known-good files only for `make test-more`."""

    def __init__(self) -> None:
        self.checks_tools = is_thorough()

    def is_busy(self) -> bool:
        return False
