"""Reads the decisions of the course staff: adjustments, marks and waived tests.

adjustments     reads the instructor's overrides, bonuses and comments
marks           reads the marks for written work and check-offs
confirmations   stores the confirmations that release a held grade or report
decision_files  combines the files of several markers
stray_files     finds files of marks that have the wrong name or place
waivers         drops a test or passes it for everybody
"""
