"""HTML pages, rendered from the Jinja templates in templates/.

report            writes all student pages and the overview
student_page      the page for one student
delivered_pages   the provisional and full reports that sync delivers
failures_page     one student's full failure reports, for the staff
feedback          packs the student pages for a platform's bulk upload
report_formats    converts a student page to plain text or an archive
similar_page      shows similar submissions side by side
answers_page      shows the class's written answers, question by question
marks_file        prepares a blank file of check-off marks
marks_table       formats marks for a marker's file
overview          the instructor's overview of the class
lab_summary       the overview's figures for one lab
class_statistics  per-test and per-submission statistics for the overview
leaderboard       ranks students by their measurements
page_commands     the commands that the instructor's pages show
templating        the Jinja environment and its filters
"""
