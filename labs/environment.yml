# The tools and libraries for Linux with glibc 2.28 or later, without root. README.md has
# the commands. conda-forge lacks msgpuck and uthash, so the first make command adds them.
#
# `nodefaults` is not listed, because conda 26.7 tries to download it as a channel. The
# README's commands exclude the packages of other channels instead.
name: dynamo-labs
channels:
  - conda-forge
dependencies:
  - __glibc >=2.28
  # Building and debugging
  - gcc >=16
  - gxx >=16
  - conda-gcc-specs
  # Every x86_64 machine builds against the oldest supported glibc. On Arm, this is unused.
  - sysroot_linux-64 =2.28
  - binutils
  - make
  - gdb
  - openssl
  - libseccomp
  - gtest
  - gmock
  - nlohmann_json
  - tomlplusplus
  - lmdb <1  # version 1.0 cannot open stores that 0.9 wrote
  - libuv
  - libhiredis
  - libedit
  # Handouts and figures
  - python >=3.11
  - matplotlib-base
  - pandoc
  - weasyprint
  # Grading, and the kit's own tests
  - pytest
  - pytest-xdist
  - jinja2
  - markdown-it-py
  - pyyaml
  - beautifulsoup4
  - python-libarchive-c
  - requests
  - bubblewrap
  - hypothesis
  - redis-server
