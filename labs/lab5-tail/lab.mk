# Rules for `make measure-lab5`. The Makefile includes this file in both the repository
# and the lab 5 student package.

measure_c := $(wildcard labs/lab5-tail/measure/*.c)
measure_h := $(wildcard labs/lab5-tail/measure/*.h) labs/lab5-tail/histogram_stubs.h

# Like the figures, the experiments are built without sanitizers.
$(H)/lab5-measure: $(H)/%-measure: $(measure_c) $(measure_h) $(H)/%/host $$(plain_o) $(plain_library)
	@$(call plain,$(measure_c) $(wildcard $(F)/base/*.c)) -lcrypto -lm
$(H)/lab5-figures: labs/lab5-tail/histogram_stubs.h

# Nodes run in a host process even for the reference solution, so that instructors get
# the same measurements as students.
.PHONY: measure-lab5
measure-lab5: $(H)/lab5-measure $(J)/dynamo-cluster $(store_host) | $(B)/deps-figures ## measure a real cluster with the lab's files, and draw the results: SECONDS=50
	@exec $(PY) -m handouts.plots.lab5_measure --program=$< --out=$(B)/measure/lab5 \
	    --store=$(call quoted,$(store_origin)) $(call flag,--seconds=,$(SECONDS)) -- \
	    $(J)/dynamo-cluster --lab=labs/lab5-tail/lab.toml --host=$(store_lab)=$(store_host) \
	    $(call flag,--program=,$(PROGRAM))
