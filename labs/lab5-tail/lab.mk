# Rules for `make measure-lab5` and `make figures-lab5`. The Makefile includes this file in
# both the repository and the lab 5 student package.

# In a course without part H, the host contains the reference's race.c. When the race's
# tests are selected, it contains the student's race.c instead.
ifneq ($(and $(filter lab5,$(labs)),$(filter race.c,$(given_lab5))),)
as_remarks := sed '/^race[.]c:/d' | $(as_remarks)
ifneq ($(filter Race.%,$(subst :, ,$(T))),)
$(if $(wildcard $(SRC)/race.c),,$(error The race part is not assigned. To try it anyway, implement labs/include/dynamo/race.h in $(SRC)/race.c))
files_lab5 += race.c
needs_lab5 := $(filter-out race.c,$(needs_lab5))
replaced_lab5 := $(filter-out race.c,$(replaced_lab5))
endif
endif

measure_c := $(wildcard labs/lab5-tail/measure/*.c)
measure_h := $(wildcard labs/lab5-tail/measure/*.h) labs/lab5-tail/histogram_stubs.h

# The experiments need files that are optional in self-study. A self-study folder
# therefore builds a separate host, with reference code in place of unmodified starters.
measure_files := histogram.c load.c client.c hedge.c
measure_host := lab5
ifneq ($(and $(self_study),$(filter measure-lab5 figures-lab5,$(MAKECMDGOALS))),)
measure_host := benchmark
unstarted := $(shell PROVIDED=$(provided) sh $(F)/scripts/replaced-files.sh $(SRC) $(source_kb_lab5) '' $(measure_files) fanout.c | cut -d: -f1)
files_benchmark := $(filter-out $(unstarted),$(files_lab5))
needs_benchmark := $(needs_lab5) $(unstarted)
replaced_benchmark := $(replaced_lab5) $(unstarted)
$(H)/benchmark/host: $(H)/%/host: $$(sources) $(H)/%/sums $(KIT)/stamp $(call lab_objects,lab5)
	@$(build_host) lab5 $(sources)
figures_host_lab5 := benchmark
figures-lab5: export PROVIDED_FILES := $(unstarted) $(given_lab5)
$(H)/benchmark-figures: $(H)/%-figures: $(wildcard labs/lab5-tail/figures*) labs/lab5-tail/histogram_stubs.h $(H)/%/host $$(plain_o) $(plain_library)
	@$(plain_program)
endif

# Like the figures, the experiments are built without sanitizers.
$(H)/$(measure_host)-measure: $(H)/%-measure: $(measure_c) $(measure_h) $(H)/%/host $$(plain_o) $(plain_library)
	@$(plain_program)
$(H)/lab5-figures: labs/lab5-tail/histogram_stubs.h

# Nodes run in a host process even for the reference solution, so that instructors get
# the same measurements as students.
.PHONY: measure-lab5
measure-lab5: $(H)/$(measure_host)-measure $(J)/dynamo-cluster $(store_host) | $(B)/deps-figures ## measure a real cluster with the lab's files, and draw the results: SECONDS=50
	@exec $(PY) -m labs.experiments.lab5_measure --program=$< --out=$(B)/measure/lab5 \
	    $(addprefix --provided=,$(filter $(measure_files),$(needs_$(measure_host)))) \
	    --store=$(call quoted,$(store_origin)) $(call flag,--seconds=,$(SECONDS)) -- \
	    $(J)/dynamo-cluster --lab=labs/lab5-tail/lab.toml --host=$(store_lab)=$(store_host) \
	    $(call flag,--program=,$(PROGRAM))
	@$(call next_step,measure,lab5)

include labs/lab5-tail/shop.mk
