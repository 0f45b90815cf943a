"""Generates check-off sheets and answer keys for a graded class. The scenarios and the
page layout are in labs/framework/checkoff_questions/, which students use for practice.

class_sheets     draws distinct sheets for a class in parallel
student_sheet    draws the sheet of one student
records          stores every sheet that was drawn, and finds outdated keys
printouts        writes the pages to print from those records
folder           the secret from which the seeds are derived, and merging of folders
workbench        builds and runs a submission and its variants in the sandbox
removal          searches for lines whose removal makes a test fail
candidates       lists the statements that a student wrote
"""
