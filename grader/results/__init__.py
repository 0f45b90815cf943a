"""The stored result of each submission: its format, version and folder."""
