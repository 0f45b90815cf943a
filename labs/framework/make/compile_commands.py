"""Prints a compilation database for editors.

    compile_commands.py "C COMMAND" "C++ COMMAND"

Recording a build would not work, because it compiles most files through unity builds
or from preprocessed copies.
"""

import json
import sys
from pathlib import Path

if __name__ == "__main__":
    commands = {"*.c": sys.argv[1].split(), "*.cc": sys.argv[2].split()}
    entries = [
        {"directory": str(Path.cwd()), "file": file, "arguments": [*words, "-c", file]}
        for folder in ("grader", "labs", "solution", "starter", "tests")
        for pattern, words in commands.items()
        for file in sorted(map(str, Path(folder).rglob(pattern)))
    ]
    print(json.dumps(entries, indent=1))
