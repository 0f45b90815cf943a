# Narrows `labs` in a student's folder with several labs, so that every command behaves as
# it does in the package of one lab.

package_versions := . $(F)/scripts/student-files.sh && . $(F)/scripts/package-versions.sh &&
$(shell $(package_versions) check_enabled $(call quoted,$(MAKECMDGOALS) $(LAB)) >&2)
$(if $(filter 0,$(.SHELLSTATUS)),,$(error This command needs a disabled lab))

all_labs := $(labs)
ifneq ($(and $(labs),$(filter command,$(origin LAB)),$(filter-out $(labs),$(LAB))),)
$(error This folder has no lab '$(LAB)'. Set LAB to one of: $(labs))
endif

ifneq ($(word 2,$(labs)),)
labs_in = $(filter $(subst -, ,$(subst /, ,$1)),$(all_labs))
last_added = $(call labs_in,$(shell grep '^labs/.*/lab.toml$$' labs/packed))
current_lab := $(or $(call labs_in,$(file <$(B)/current-lab)),$(last_added))
prefer_current = $(or $(filter $(current_lab),$1),$(firstword $1))

# Some targets, such as shop, are defined in a lab's own makefiles.
lab_of_target = $(call labs_in,$(foreach g,$(MAKECMDGOALS),$(shell grep -ls $(call quoted,^$g:) labs/lab*/*.mk)))
lab_of_puzzle = $(call labs_in,$(wildcard labs/*/puzzles/$(PUZZLE).toml))
lab_of_test = $(if $(PART)$(T),$(call prefer_current,$(shell \
    sh $(F)/scripts/labs-with-test.sh $(call quoted,$(PART)) $(call quoted,$(T)))))
# Lab 5 runs the stores of labs 3 and 4 (see cluster.mk).
program_labs := ring:lab1 ping:lab2 register:lab2 masking:lab2 vclock:lab3-lab5 dvv:lab3-lab5 \
    dynamo:lab4-lab5 failure:lab4-lab5 $(declared_programs)
lab_of_program = $(call prefer_current,$(call labs_in,$(subst :, ,$(filter $(firstword $1):%,$(program_labs)))))

named_lab := $(or $(call labs_in,$(MAKECMDGOALS)),$(lab_of_target),$(call labs_in,$(LAB)),$(lab_of_puzzle), \
    $(lab_of_test),$(call lab_of_program,$(PROGRAM)),$(call labs_in,$(notdir $(SCENARIO))), \
    $(call lab_of_program,$(call program_in,$(SCENARIO))))
labs := $(or $(named_lab),$(current_lab))

# A handout opens with a session on the previous lab's store. If a self-learner has skipped
# that lab, the session uses the reference's files (see cluster.mk).
ifneq ($(and $(self_study),$(filter cluster,$(MAKECMDGOALS)),$(filter-out ping,$(PROGRAM)),$(filter lab1 lab2 lab3 lab4,$(labs))),)
skipped_lab := $(shell . $(F)/scripts/student-files.sh && is_started $(labs) $(SRC) || echo $(labs))
endif

remember_lab := $(if $(skipped_lab),,yes)
ifneq ($(named_lab),)
$(if $(remember_lab),$(file >$(B)/current-lab,$(lastword $(labs))))
else ifeq ($(filter progress add-lab clean deps serve export version,$(MAKECMDGOALS)),)
$(info The current lab is $(labs). LAB= selects one of: $(all_labs).)
endif
endif
