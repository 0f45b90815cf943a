"""Gradescope. The commands that package and run its autograder are in cli/.

download  reads the export of all submissions
metadata  reads the metadata that the autograder is given
results   writes results.json
"""

from grader.platforms.gradescope.download import GradescopeDownload
from grader.platforms.interface import Platform


class Gradescope(GradescopeDownload, Platform):
    pass
