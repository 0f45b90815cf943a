"""Converts the inputs of earlier releases into today's form.

Intake and scoring are in lower layers, so they cannot depend on editions. The readers
of two old file formats are in labs/course/ (history.py and marked.py), because packages
and starters are built without the grader.

editions         compares the editions of a lab, and freezes an earlier one's points
class_edition    decides which edition a class has
old_submissions  recognizes and reads a submission from an earlier package
old_scoring      lists the other ways to score such a submission
old_builds       how editions 1 to 6 treat a student's files from earlier labs
old_reports      recovers the broken rule from an old failure report
old_starters     the starters of earlier editions
lab_copies       completes an instructor's copy of a lab.toml
migrate_points   recovers the points of a class that has no frozen.toml
migrate_names    finds results that were stored under other names
"""
