# Writes a student's store to a standalone project.

# Without the demo's packages, the export still succeeds, but is untested.
.PHONY: export
export: $(if $(DIR),kit) | $(B)/deps-step ## [store] write your store to a standalone project: DIR=~/my-dynamo PROGRAM=
	@$(if $(DIR),sh $(F)/scripts/install-packages.sh export || :)
	@$(PY) -u -m labs.framework.export $(call flag,--folder=,$(DIR)) --source=$(SRC) --build=$(B) --hosts=$(H) \
	    $(call flag,--program=,$(PROGRAM)) $(foreach l,$(or $(all_labs),$(labs)),$(files_$l:%=$l:%)) || \
	    { sh $(F)/scripts/full-disk.sh; exit 1; }
