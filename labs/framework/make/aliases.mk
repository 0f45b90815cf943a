# Keeps the former names of targets and C++ headers working.

# Targets, as OLD:CURRENT.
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

# Headers and folders that instructors' own tests may include, as OLD:CURRENT. Each becomes a
# symbolic link.
header_aliases := check:consistency $(addprefix harness/,api:judge/api base:judge/support cases:judge/cases \
    cluster:cluster host:judge/calls interpreter:launcher/interpreter launcher:launcher linking:runner/linking \
    runner:runner scenario:cluster/stage script:scenario soak:cluster/soak \
    world:simulator contract.h:judge/support/contract.h host_process.h:judge/calls/host_process.h \
    refusals.h:judge/api/common_checks.h trial.h:judge/api/graded_test.h)
header_aliases += $(foreach h,$(notdir $(wildcard $(F)/runner/output/*.h)),harness/report/$h:runner/output/$h) \
    $(foreach h,$(notdir $(wildcard $(F)/trace/*.h)),harness/trace/$h:trace/$h) \
    $(addprefix harness/,report/failure_timeline.h:trace/timeline.h report/timeline_lines.h:trace/timeline_lines.h \
    trace/terminal_text.h:trace/timeline.h)
# NAME_fixture.h used to be NAME_model.h.
header_aliases += $(foreach h,$(wildcard tests/lab*/*_fixture.h),$(h:tests/%_fixture.h=%_model.h):../../$h) \
    lab2-quorum/worlds_model.h:../../tests/lab2-quorum/register_fixture.h
$(B)/former-includes: $(F)/make/aliases.mk
	@rm -rf $@ && mkdir -p $(sort $(foreach a,$(header_aliases),$(dir $@/$(firstword $(subst :, ,$a)))))
	@for alias in $(header_aliases); do ln -sfnr $(F)/$${alias#*:} $@/$${alias%:*}; done && touch $@
