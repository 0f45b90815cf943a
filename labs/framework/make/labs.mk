# Finds the labs and their features.

# A lab is a folder with a lab.toml. build/labs.mk defines these variables for each lab:
#   labs += lab2
#   folder_lab2 := lab2-quorum
#   files_lab2 := quorum.c register.c    the files that students write
#   needs_lab2 := ring.c                 the required files from earlier labs
#   given_lab2 :=                        those of them that the course always provides
#   source_kb_lab2 := 256                limits on the files, with split_files_lab2
#   store_lab5 := lab4                   for a lab without nodes, the store that it runs
#   optional_files += race.c             the files of optional parts
#   declared_programs += chain:lab6      the names in its [[program]] tables
labs :=
declared_programs :=
optional_files :=
ifneq ($(skips_setup),)
else ifneq ($(writing_goals),)
include $(B)/labs.mk
else
# In another user's folder, an outdated file cannot be updated, but still serves.
-include $(B)/labs.mk
endif
# make restarts after it has updated an included file. Ignore the timestamps after a restart,
# because a lab.toml from the future would otherwise restart make forever.
lab_tomls := $(wildcard labs/*/lab.toml)
deleted_labs := $(filter-out $(lab_tomls),$(foreach l,$(labs),labs/$(folder_$l)/lab.toml))
$(B)/labs.mk: $(if $(MAKE_RESTARTS),,$(lab_tomls) $(F)/scripts/lab-variables.awk $(if $(deleted_labs),again))
	@mkdir -p $(@D) && awk -f $(F)/scripts/lab-variables.awk $(lab_tomls) >$@.$$$$ && mv $@.$$$$ $@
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
