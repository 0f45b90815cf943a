"""Types and helpers that all other packages of the grader share."""
