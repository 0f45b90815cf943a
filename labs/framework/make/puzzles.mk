# Builds the puzzles' flawed stores, and checks the answers.

puzzles_of = $(basename $(notdir $(wildcard $(foreach l,$1,labs/$(folder_$l)/puzzles/*.toml))))
puzzle_files = $(wildcard $(1:%=labs/*/puzzles/%.toml))
# The compiled stores of the given labs, relative to the judges' folder.
puzzle_stores = $(patsubst %,puzzles/%.o,$(call puzzles_of,$1))
puzzle_names := $(call puzzles_of,$(or $(all_labs),$(labs)))
ifneq ($(and $(labs),$(filter step puzzles,$(MAKECMDGOALS)),$(filter-out $(puzzle_names),$(PUZZLE))$(word 2,$(PUZZLE))),)
$(error There is no puzzle '$(PUZZLE)'. Run make puzzles for a list)
endif

ifneq ($(solution),)
store_folder := $(J)/puzzles
mutant_name = $(shell sed -n 's/^mutant = "\(.*\)"/\1/p' $(call puzzle_files,$1))
# The file that defines a mutant has a table of that name, or is named after the mutant.
mutant_file = $(shell grep -rlsF '[$1]' tests/solutions/mutants/*/) $(wildcard tests/solutions/mutants/*/$1.toml)
mutant_of = $(foreach name,$(call mutant_name,$1),$(call mutant_file,$(name)))
$(store_folder)/%.o: $$(call puzzle_files,$$*) $$(call mutant_of,$$*) labs/course/puzzle_store.py $(kit_files) \
    $(wildcard $(solution)/*.[ch] $(solution)/provided/* $(F)/lib/*.[ch] labs/lab*/*.[ch]) | $(B)/deps-student $(B)/deps-step
	@mkdir -p $(@D) && $(PY) -m labs.course.puzzle_store $< $@
else
store_folder := labs/judges/$(shell uname -m)/puzzles
$(store_folder)/%.o:
	@echo "This package has no puzzles for $$(uname -m). Ask your instructor for one that does." >&2; exit 1
endif

$(B)/puzzles/%/host: $(store_folder)/%.o $(KIT)/stamp
	@mkdir -p $(@D) && flock $(@D) sh $(KIT)/build-host.sh $(KIT) $(@D) none $<

.PHONY: puzzles puzzle-tools
puzzle-tools: $(J)/dynamo-cluster | $(B)/deps-step

listed_puzzles := $(or $(filter $(puzzle_names),$(PUZZLE)),$(call puzzles_of,$(labs)))
answered_puzzles := $(basename $(notdir $(wildcard $(listed_puzzles:%=$(SRC)/puzzles/%.scenario))))
puzzles: puzzle-tools $(answered_puzzles:%=$(B)/puzzles/%/host) ## [store] list the puzzles (labs 2 to 4), and check your answers
	@$(PY) -m labs.framework.puzzles --judges=$(J) --hosts=$(B)/puzzles --source=$(call quoted,$(typed)) \
	    $(call puzzle_files,$(listed_puzzles)); $(call next_step,puzzles,$(lastword $(labs)))
