"""Loads data stored by any release, and converts it to the current types.

The rest of the grader uses only the names in __all__. Nothing here builds or runs
code.

stored_class       opens a results folder: the class's points, settings and results
migrate_points     recovers the points of a class that has no frozen.toml
migrate_options    recovers the options of a class that has not stored them
migrate_names      finds results that were stored under other names
migrate_records    converts the records of students
migrate_deliveries reads the records of exports and deliveries
migrate_checkoffs  records whether exported grades included the check-off
old_scoring        the former scoring rules, which stored grades still need
old_reports        recovers the fields of a failure report that was stored as text
checkoff_pages     backs up check-off pages that cannot be generated again
lab_copies         loads an instructor's copy of a lab.toml
"""

from grader.migrations.checkoff_pages import back_up_checkoff_pages
from grader.migrations.lab_copies import load_lab
from grader.migrations.migrate_checkoffs import record_checkoff_column
from grader.migrations.migrate_deliveries import (
    delete_earlier_deliveries,
    earlier_deliveries,
)
from grader.migrations.migrate_names import rename_results, with_stored_names
from grader.migrations.migrate_options import reference_exceptions
from grader.migrations.migrate_records import convert_records, seen_students
from grader.migrations.stored_class import (
    class_lab,
    open_class,
    open_results,
    stored_lab,
    with_current_rules,
)

__all__ = [
    "back_up_checkoff_pages",
    "class_lab",
    "convert_records",
    "delete_earlier_deliveries",
    "earlier_deliveries",
    "load_lab",
    "open_class",
    "open_results",
    "record_checkoff_column",
    "reference_exceptions",
    "rename_results",
    "seen_students",
    "stored_lab",
    "with_current_rules",
    "with_stored_names",
]
