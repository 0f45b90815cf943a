"""Reports for people: the HTML pages, and the findings that commands print.

attention  finds missing, late and unmatched submissions
outdated   finds grades that need regrading
diff       compares two gradings
pages      writes HTML pages
"""
