"""Turns stored results into gradebooks, pages and exports.

class_results       locates and loads a class's results, roster and decisions
row_builder         combines them into one row per student
entries             the data model: rows, and their entries for each lab
rescoring           scores stored results with the current points and decisions
matching            decides which student each submission belongs to
identity            matches records of students by their identifiers and names
directory           looks up students by any identifier or name
attention           finds missing, late and unmatched submissions
moodle_findings     finds problems that Moodle's worksheet reveals
adjustments         reads the instructor's overrides, bonuses and comments
marks               reads the marks for written work and check-offs
checkoff_column     decides whether a lab's column includes its check-off
checkoff_advice     tells the instructor where a check-off's marks go
decision_files      combines the files of several markers
stale_marks         finds marks whose basis has changed
stray_files         finds files of marks that have the wrong name or place
attempt_list        lists a student's attempts, and explains which one counts
grade_changes       reports grades that have changed since the previous command
waivers             drops a test or passes it for everybody
stored_roster       stores the roster with the results
participants        follows students from one Moodle worksheet to the next
teams               records in each result the team that submitted it
stored_answers      reads a student's written answers from the results folder
visibility          decides which parts of a result a student may see
causes              attributes a student's lost points to their causes
part_scores         divides a student's score among the lab's parts
gradebook           writes the table of all scores as CSV
roster              reads a gradebook exported from a platform
roster_formats      describes each platform's gradebook
roster_check        detects a roster from another term or assignment
accounting          explains why students on the roster have no grade
freshness           detects outdated gradebooks, import files and reports
json_lines          reads and writes files that git can union-merge
import_file         fills the grades into a platform's gradebook
import_format       formats that gradebook as a file for the platform to import
import_check        checks whether exported grades have reached Moodle
moodle_rescale      converts the records of exported cells to a new maximum
moodle_rows         decides which rows of Moodle's worksheet get no grade
written_cells       remembers which gradebook cells the grader wrote
cell_basis          explains why an exported cell changes
gradescope_results  writes Gradescope's results.json
junit               writes JUnit XML
pages               writes HTML pages
similarity          finds similar submissions
diff                compares two gradings
merge               imports results and marks from another folder
outdated            finds grades that need regrading
"""
