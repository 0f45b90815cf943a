"""Clears the instructor's status filter during a run.

Moodle applies one filter to all of a user's assignments, and refuses to reveal the due
dates of the students whom it hides. A restricted token may be unable to change it.
"""

from contextlib import suppress
from pathlib import Path

from grader.exports.sync_state import SyncState
from grader.platforms.moodle.sync.site import Site, SiteError, parsing

_NAME = "assign_filter"


class StatusFilter:
    def __init__(self, site: Site, state: SyncState, out: Path) -> None:
        self.site, self.state, self.out, self.was_tried = site, state, out, False

    def _set(self, value: str) -> None:
        fields = {"preferences[0][name]": _NAME, "preferences[0][value]": value}
        self.site.call("core_user_set_user_preferences", **fields)

    def clear(self) -> bool:
        """Returns whether this call has cleared a filter."""
        is_first, self.was_tried = not self.was_tried, True
        with suppress(SiteError), parsing():
            reply = is_first and self.site.call(
                "core_user_get_user_preferences", name=_NAME
            )
            if reply and (value := reply["preferences"][0]["value"]):
                self.state.filter = value
                self.state.save(self.out)  # if this run is killed, the next restores it
                self._set("")
                return True
        return False

    def restore(self) -> None:
        with suppress(SiteError):  # the next run tries again
            if self.state.filter:
                self._set(self.state.filter)
                self.state.filter = ""
