"""Runs compilers and student code in isolation. The launcher's source is in confine/.

slot            detects the sandbox level and provides a place to build and run code
command_prefix  resource limits and the sandbox's command line
shell_limits    keeps the shell's resource limits from changing a grade
process         runs one sandboxed program and reports how it exited
staging         copies files to a folder that the sandbox's user can read
private_paths   hides the kit from the sandbox's user by means of file permissions
users           allocates a user ID for each slot when running as root
"""
