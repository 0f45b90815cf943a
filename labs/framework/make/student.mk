# Targets that are available only in student packages.

# These scripts start make themselves, with the default options.
student_script = env -u MAKEFLAGS -u MAKELEVEL sh $(F)/scripts/$1.sh
handin_lab := $(firstword $(labs))

.PHONY: progress handin handin-tools handin-host add-lab
progress: $(B)/deps-student ## show how many tests pass in each lab; with CHECK=1, fail unless they all pass
	@$(call flag,GTEST_OUTPUT=,$(GTEST_OUTPUT)) $(call student_script,progress) $(SRC) $(call quoted,$(CHECK)) $(all_labs)
handin: ## check your files, and write the archive to submit
	@$(call student_script,handin) $(handin_lab) $(SRC) '$(files_$(handin_lab))' '$(needs_$(handin_lab))' $(H)/$(handin_lab)
	@$(call next_step,handin,$(handin_lab))
# Everything that the check needs besides the student's files.
handin-tools: $(KIT)/stamp $(foreach f,$(filter-out $(call own_earlier,$(handin_lab)),$(needs_$(handin_lab))),$(call reference_of,$f))
handin-host: $(H)/$(handin_lab)/host
add-lab: ## add the next lab or an update to this folder, and keep your work: PACKAGE=file
	@sh $(F)/scripts/add-lab.sh $(call quoted,$(PACKAGE)) && sh $(F)/scripts/after-unpack.sh $(B)
	@echo "The package was added. Its handout is $$(grep '^handouts/lab.*[.]html$$' labs/packed)."
