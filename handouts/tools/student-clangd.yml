# Settings for editors that use clangd. The C files' flags are in build/compile_commands.json,
# which every make command updates.

# The tests and the simulator are written in C++.
If:
  PathMatch: [tests/.*, labs/framework/(@CXX_FOLDERS@)/.*]
CompileFlags:
  Remove: [-std=*, -x]
  Add: [-xc++, -std=c++23, -Itests]
---
# These files include libraries that you need not have installed, such as GoogleTest and libuv.
If:
  PathMatch: [tests/.*, labs/framework/(@CXX_FOLDERS@|runtime|store)/.*]
Diagnostics:
  Suppress: '*'
