"""Constants that the parser needs before it has imported any command."""

FAILED, EXIT_ERROR, EXIT_INTERRUPTED = 1, 2, 130  # exit statuses
# The values of --update.
POINTS, QUESTIONS, TESTS, RULES = "points", "questions", "tests", "rules"
EXAMPLE_MUTANTS = 8  # the default number of mutants per lab
DEFAULT_TIMEOUT, MAX_TIMEOUT = 10, 40  # the autograder's timeouts, in minutes
