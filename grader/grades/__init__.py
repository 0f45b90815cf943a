"""Turns stored results into gradebooks, pages and exports.

class_results       combines each student's results across labs
identity            matches students across labs and rosters
stored_syllabus     stores the chosen track and parts with the results
visibility          decides which parts of a result a student may see
gradebook           writes the gradebook as CSV
roster              reads and writes the gradebook exported from Canvas
gradescope_results  writes Gradescope's results.json
junit               writes JUnit XML
pages               writes HTML pages
diff                compares two gradings
merge               imports results from another machine
outdated            finds grades that need regrading
"""
