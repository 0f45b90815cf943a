# Included by starter/Makefile in a student's folder. Runs the command in the parent folder.

# Exporting a variable would expand any $ in its value. MAKEFLAGS passes it on unchanged.
typed := $(foreach v,$(.VARIABLES),$(if $(filter command,$(origin $v)),$v))
unexport typed $(typed)

# Input paths may be relative to either folder, so that pasted commands work too.
text_of = '$(subst ','\'',$(value $1))'
is_relative = $(filter-out /% ~%,$(firstword $(value $1)))
is_here = $(shell test -e $(call text_of,$1) -o -e $(call text_of,$1).scenario && echo $1)
local_paths := $(filter DIR,$(typed)) $(foreach v,$(filter SRC SCENARIO NEMESIS PACKAGE,$(typed)),$(call is_here,$v))

.PHONY: in-parent $(MAKECMDGOALS)
in-parent:
	@MAKELEVEL= exec $(MAKE) --no-print-directory -C .. $(MAKECMDGOALS) \
	    $(foreach v,$(local_paths),$(if $(call is_relative,$v),$v=starter/$(call text_of,$v)))
$(MAKECMDGOALS): in-parent
	@:
