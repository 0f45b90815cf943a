"""Generates check-off sheets and answer keys for a graded class."""
