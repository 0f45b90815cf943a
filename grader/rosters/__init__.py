"""Reads rosters, and matches submissions to students.

roster          a roster, and the interface that describes a platform's gradebook
roster_file     reads a roster from a CSV file
columns         finds the columns of a lab and of its check-off
sections        combines the rosters of several sections
roster_check    detects a roster from another term or assignment
stored_roster   stores the roster with the results
participants    follows students whose participant numbers change
departures      finds the known students whom a roster lacks
identity        matches records of students by their identifiers and names
directory       looks up students by any identifier or name
matching        decides which student each submission belongs to
teams           records in each result the team that submitted it
"""
