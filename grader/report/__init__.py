"""Reports for people: the HTML pages, and the findings that commands print.

lab_findings  finds one lab's missing, late and unmatched submissions
attention     collects the findings of all labs, and adds warnings and instructions
outdated      finds grades that need regrading
diff          compares two gradings
pages         writes HTML pages
"""
