# Narrows `labs` in a student's folder with several labs, so that every command behaves as
# it does in the package of one lab.

all_labs := $(labs)
ifneq ($(and $(labs),$(filter command,$(origin LAB)),$(filter-out $(labs),$(LAB))),)
$(error This folder has no lab '$(LAB)'. Set LAB to one of: $(labs))
endif

ifneq ($(word 2,$(labs)),)
labs_in = $(filter $(subst -, ,$1),$(all_labs))
named_lab := $(or $(call labs_in,$(MAKECMDGOALS)),$(call labs_in,$(LAB)),$(call labs_in,$(notdir $(SCENARIO))), \
    $(call labs_in,$(subst /, ,$(wildcard labs/*/puzzles/$(PUZZLE).toml))))
last_added := $(call labs_in,$(shell sed -n 's|^labs/\(.*\)/lab.toml$$|\1|p' labs/packed))
labs := $(or $(named_lab),$(call labs_in,$(file <$(B)/current-lab)),$(last_added))

remember_lab := yes
ifneq ($(named_lab),)
$(if $(remember_lab),$(file >$(B)/current-lab,$(lastword $(labs))))
else ifeq ($(filter progress add-lab clean deps serve,$(MAKECMDGOALS)),)
$(info The current lab is $(labs). LAB= selects one of: $(all_labs).)
endif
endif
