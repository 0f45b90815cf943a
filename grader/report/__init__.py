"""Reports for people: the HTML pages, and the findings that commands print.

lab_findings  finds one lab's missing, late and unmatched submissions
attention     collects the findings of all labs, and adds warnings and instructions
outdated      finds grades that need regrading
diff          compares two gradings
failure_folder the folder with the staff's failure reports and pictures
pages         writes HTML pages
"""
