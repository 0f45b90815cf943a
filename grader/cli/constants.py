"""Constants that the parser needs before it has imported any command."""

FAILED = 1  # exit status
POINTS, QUESTIONS = "points", "questions"  # the values of --update
EXAMPLE_MUTANTS = 8  # the default number of mutants per lab
