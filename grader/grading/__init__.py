"""Schedules, builds and judges submissions."""
