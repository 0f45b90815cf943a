# The former names of targets, as OLD:CURRENT.

aliases := $(foreach l,$(labs),find-$l:search-$l)
ifneq ($(PROJECT),)
aliases += thorough:test-more fresh:test-install test-cluster:test-runtime chaos:break-nodes soak:break-nodes \
    sla:shop bench-outage:shop bench-ways:bench-routing handoff-lab4:bench-handoff \
    $(foreach l,$(labs),flakes-$l:repeat-$l) $(foreach l,$(stressed),swarm-$l:stress-$l)
sla bench-outage: shop_flags = --day=restart --real=1 $(call flag,--seconds=,$(SECONDS)) $(call flag,--down=,$(DOWN)) \
    $(call flag,--rate=,$(RATE))
soak: PROGRAM := dynamo
soak: MINUTES ?= 60
endif
$(foreach a,$(aliases),$(eval $a)$(eval .PHONY: $(firstword $(subst :, ,$a))))
