# Installs the Debian packages of labs/packages.txt.

.PHONY: deps
deps: $(B)/deps-student ## install any missing Debian packages
$(B)/deps-%: labs/packages.txt $(F)/scripts/install-packages.sh
	@sh $(F)/scripts/install-packages.sh $*
	@mkdir -p $(@D) && touch $@
