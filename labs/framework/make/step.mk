# Serves the debugger and the generated pages to a browser.

page_module := labs.framework.step
page_server = exec $(PY) -m $(page_module) $(call flag,--port=,$(PORT))

step_labs := $(if $(borrows_store),$(store_lab),$(filter $(nodes) warmup,$(cluster_labs)))
step_hosts := $(if $(borrows_store),$(store_host),$(step_labs:%=$(H)/%/host))
step_simulator = $(cluster_tool) --lab=labs/$(folder_$(firstword $(labs)))/lab.toml \
    $(join $(step_labs:%=--host=%=),$(step_hosts)) session --source=$(call quoted,$(shown_src)) \
    $(call flag,--seed=,$(SEED)) $(call flag,--monitors=,$(MONITORS))
step_settings = $(call flag,--program=,$(PROGRAM)) $(call flag,--nodes=,$(NODES)) $(quorum_flags)
# Three nodes are the easiest to follow, but lab 4 needs fallback nodes.
step_cluster = cluster $(if $(N)$(filter dynamo lab4,$(or $(PROGRAM),$(step_labs))),,nodes 3)
step_build = env $(rebuild) $(step_hosts)
# The make variables to include in the commands that the page suggests for a saved run.
step_test_variables = $(if $(filter-out $(default_src),$(SRC)),SRC=$(call quoted,$(typed)))
step_replay_variables = $(if $(PROJECT),,$(if $(word 2,$(all_labs)),LAB=$(labs))) $(step_test_variables) \
    $(call flag,SEED=,$(SEED)) $(call flag,MONITORS=,$(MONITORS))

# A puzzle needs none of the student's code.
ifneq ($(filter $(puzzle_names),$(PUZZLE)),)
puzzle_file := $(call puzzle_files,$(PUZZLE))
page_module := labs.framework.puzzles.debugger --puzzle=$(puzzle_file)
step_labs := $(firstword $(subst -, ,$(puzzle_file:labs/%=%)))
step_hosts := $(B)/puzzles/$(PUZZLE)/host
step_simulator = $(J)/dynamo-cluster --host=$(step_labs)=$(step_hosts)
step: puzzle-tools
endif

no_step := $(if $(filter-out $(labs) lab1,$(all_labs)),$(labs) has no messages to step through. Name a later lab. For example: \
    make step LAB=$(firstword $(filter-out $(labs) lab1,$(all_labs))).,make step needs the files of lab 2, 3 or 4.)

.PHONY: step serve
step: $(step_hosts) $(cluster_tool) $(J)/trace-tool | $(B)/deps-step ## [store] deliver and drop messages by hand, in a browser (from lab 2 on): T=Suite.Test opens a failure, SCENARIO=file a scenario
	@$(if $(step_labs),,echo '$(no_step) To view traces and figures, run make serve.' >&2; exit 1)
	@$(if $(puzzle_file),,$(announce)) $(page_server) --simulator=$(call quoted,$(step_simulator)) --settings=$(call quoted,$(step_settings)) \
	    --cluster='$(step_cluster)' --build=$(call quoted,$(step_build)) --trace-tool=$(J)/trace-tool \
	    --tested-labs='$(if $(borrows_store),,$(filter $(labs),$(step_labs)))' --test-variables=$(call quoted,$(step_test_variables)) \
	    --replay-variables=$(call quoted,$(step_replay_variables)) \
	    --source=$(call quoted,$(typed)) --failures=$(H)/failures $(call flag,--test=,$(T)) $(call flag,--scenario=,$(SCENARIO))
serve: | $(B)/deps-step ## serve traces, figures and handouts over HTTP, if file:// links do not open: PORT=8700
	@$(page_server)
