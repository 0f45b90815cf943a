"""Finds submissions that resemble each other, an earlier term or the reference.

sim         runs sim_c from Debian's similarity-tester package
documents   collects the code to compare and removes the code that the course provides
repetition  removes tables and other repetitive code, which would stall sim_c
pairs       finds and ranks the most similar pairs
groups      joins those pairs into groups
export      writes the files for JPlag, MOSS and Dolos
"""
