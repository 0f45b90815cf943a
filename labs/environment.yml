# The tools and libraries for any Linux, without root. With conda, mamba or micromamba:
#
#     conda env create -f labs/environment.yml
#     conda activate dynamo-labs
#
# conda-forge lacks msgpuck and uthash, so the first make command adds them.
name: dynamo-labs
channels:
  - conda-forge
  - nodefaults
dependencies:
  # Building and debugging
  - gcc
  - gxx
  - conda-gcc-specs
  - binutils
  - make
  - gdb
  - openssl
  - libseccomp
  - gtest
  - gmock
  - nlohmann_json
  - tomlplusplus
  - lmdb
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
  - pyyaml
  - python-libarchive-c
  - bubblewrap
  - hypothesis
  - redis-server
