# Installs the Debian packages of labs/packages.txt.

.PHONY: deps
deps: $(B)/deps-student ## install any missing Debian packages
# Rules depend on build/deps-SECTION. The first of these to run installs the packages for
# the whole command, so that a user without sudo gets a single list.
$(B)/deps-%: labs/packages.txt $(F)/scripts/install-packages.sh
	@$(if $(filter judges,$* $(planned_sections)),$(explain))
	@sh $(F)/scripts/install-packages.sh $(sort $* $(planned_sections))
	@mkdir -p $(@D) && touch $@
