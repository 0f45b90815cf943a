# Finds the labs and their features.

# A lab is a folder with a lab.toml, which make does not read itself. A package ships the
# files that labs/course/lab_facts.py derives from it, and the repository generates them.
# They define these variables for each lab:
#   files_lab2 := quorum.c register.c    the files that students write
#   needs_lab2 := ring.c                 the required files from earlier labs
#   given_lab2 :=                        those of them that the course always provides
#   source_kb_lab2 := 256                limits on the files, with split_files_lab2
#   store_lab5 := lab4                   for a lab without nodes, the store that it runs
#   programs_lab6 := chain               the names in its [[program]] tables
#   optional_files += race.c             the files of optional parts
#   invalid_labs += lab6                 instead of the above, if its lab.toml is invalid
comma := ,
lab_folders := $(if $(skips_setup),,$(patsubst labs/%/lab.toml,%,$(sort $(wildcard labs/*/lab.toml))))
id_of = $(firstword $(subst -, ,$1))
$(foreach f,$(lab_folders),$(eval folder_$(call id_of,$f) := $f))
facts := $(if $(PROJECT),$(B)/lab-facts,labs)
optional_files :=
invalid_labs :=
ifeq ($(PROJECT),)
# make add-lab must be able to restore a missing file.
-include $(lab_folders:%=$(facts)/%/variables.mk)
else ifneq ($(if $(skips_setup),,$(filter-out help version,$(writing_goals))),)
# The other goals need only the labs' names, so they also work before Python is installed.
$(shell sh $(F)/scripts/update-lab-facts.sh $(facts) >&2)$(check_setup)
include $(lab_folders:%=$(facts)/%/variables.mk)
endif
labs := $(filter-out $(invalid_labs),$(foreach f,$(lab_folders),$(call id_of,$f)))
declared_programs := $(foreach l,$(labs),$(programs_$l:%=%:$l))

# An invalid lab stops only the commands that name it. Those that name no lab skip it.
typed_labs := $(filter $(labs) $(invalid_labs),$(subst -, ,$(subst /, ,$(subst $(comma), ,$(MAKECMDGOALS) $(LAB)))))
error_of = $(file <$(facts)/$(folder_$1)/error.txt)
$(foreach l,$(filter $(invalid_labs),$(typed_labs)),$(error $(call error_of,$l)))
ifeq ($(typed_labs)$(filter-out 0,$(MAKELEVEL)),)
$(foreach l,$(invalid_labs),$(warning skipping $l: $(call error_of,$l)))
endif
ifneq ($(wildcard labs/packed),)
include $(F)/make/current-lab.mk
endif

# A lab's features are detected from its files. `nodes` lists the labs that run in the
# simulated cluster, and `hunts` the labs with tests that search for a failing run.
# Figures measure either plain functions (`functions`) or simulated clusters (`worlds`).
having = $(foreach l,$(labs),$(if $(wildcard $(subst LAB,$(folder_$l),$(1))),$l))
nodes := $(call having,labs/LAB/programs.c)
# Labs with graded tests on real clusters, and labs whose host contains a store.
real := $(call having,tests/LAB/real_public_test.cc)
real_nodes := $(sort $(nodes) $(call having,labs/LAB/store.c))
hunts := $(call having,tests/LAB/hunts_test.cc)
functions := $(call having,labs/LAB/figures.c)
worlds := $(call having,tests/LAB/*figures*.cc)
drawn := $(sort $(functions) $(worlds))
# Labs that declare invariants (simulator/invariant.h).
with_invariants := $(call having,tests/LAB/invariants.cc)
