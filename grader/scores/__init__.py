"""Combines stored results, the roster and the staff's decisions into a class's scores.

class_results   locates and loads a class's results, roster and decisions
row_builder     combines them into one row per student
entries         the data model: rows, and their entries for each lab
lateness        finds the late uploads of a synced lab, and their credit
rescoring       scores stored results with the current points and decisions
running_score   scores results as they arrive, for the progress lines
part_scores     divides a student's score among the lab's parts
causes          attributes a student's lost points to their causes
visibility      decides which parts of a result a student may see
attempt_list    lists a student's attempts, and explains which one counts
stored_answers  reads a student's written answers from the results folder
stale_marks     finds marks whose basis has changed
grade_changes   reports grades that have changed since the previous command
delivery_log    stores the records of exports and deliveries
merge           imports results and marks from another folder
"""
