"""Grades an assignment through Moodle's web services, for the sync command.

site           sends requests to one site
tokens         obtains and stores the instructor's token
ownership      decides which copy of the course folder writes to the site
assignment     reads and writes one assignment
refusals       detects settings under which a write would be harmful
status_filter  clears the instructor's filter during a run
snapshot       the participants and their deadlines at the start of a run
dates          describes the assignment's dates for the instructor
class_list     stores the participants as the lab's roster, and follows their teams
submissions    downloads the submissions that have changed
rules          decides whether a student is held
planner        computes the changes that a student needs
delivery       writes those changes, and reads them back
lab_sync       combines these steps for one lab

Only the sync command imports this package, because the other commands and the
autograder work without the requests package.
"""
