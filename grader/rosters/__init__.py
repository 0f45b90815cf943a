"""Reads rosters, including Moodle's worksheet, and matches submissions to students.

roster          reads a gradebook exported from a platform
roster_formats  describes each platform's gradebook
columns         finds the columns of a lab and of its check-off
sections        combines the rosters of several sections
roster_check    detects a roster from another term or assignment
stored_roster   stores the roster with the results
participants    follows students from one Moodle worksheet to the next
departures      finds the known students whom a Moodle worksheet lacks
identity        matches records of students by their identifiers and names
directory       looks up students by any identifier or name
matching        decides which student each submission belongs to
teams           records in each result the team that submitted it
"""
