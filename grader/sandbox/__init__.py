"""Runs compilers and student code in isolation."""
