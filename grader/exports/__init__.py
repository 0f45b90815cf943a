"""Writes scores in the formats of course platforms and other programs.

gradebook            writes the table of all scores as CSV
import_file          fills the grades into a platform's gradebook
sheet                that gradebook while it is being filled in
lab_column           fills in one lab's column
import_format        formats that gradebook as files for the platform to import
export_log           detects an export that a later one has superseded
written_cells        remembers which gradebook cells the grader wrote
cell_basis           explains why an exported cell changes
holds                decides which grades and reports are held back
accounting           explains why students on the roster have no grade
freshness            detects outdated gradebooks, import files and reports
offered_reports      remembers the reports that were offered for upload
sync_state           remembers the runs of sync in this copy of the course folder
own_files            tells the grader's own CSV files from a platform's export
checkoff_column      decides whether a lab's column includes its check-off
checkoff_advice      tells the instructor where a check-off's marks go
junit                writes JUnit XML
"""
