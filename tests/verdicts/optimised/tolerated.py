"""Sample code with undefined behaviour, which is stored in tolerated.c."""

from pathlib import Path

TOLERATED = Path(__file__).with_name("tolerated.c").read_text()
