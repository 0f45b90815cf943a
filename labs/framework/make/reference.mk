# Compiles the reference solution into one object per file. A class's package has these
# objects instead of the sources, so they are stripped of paths, line numbers and variable
# names.

# $(call reference_sources,ring.c ...) lists these reference files and their split files.
reference_sources = $(wildcard $(foreach n,$(basename $1),$(addprefix $(solution)/,$n.c $n_*.[ch] provided/$n_*.[ch])))

# For hosts, in place of missing files from earlier labs. AddressSanitizer still checks the
# pointers that students pass in.
REFERENCE := $(B)/reference
$(REFERENCE)/%.o: reference_flags := -fsanitize=address --param asan-stack=0 --param asan-globals=0
$(REFERENCE)/%.o: reference_symbols := --redefine-syms=$(F)/host/compile/heap.syms

# The objects in $(J)/reference have no sanitizers, and are linked into the shop's simulator.
ifneq ($(solution),)
reference_names := $(notdir $(patsubst %.c,%.o,$(wildcard $(solution)/*.c)))
$(foreach d,$(REFERENCE) $(J)/reference,$(reference_names:%=$d/%)): %.o: \
    $$(call reference_sources,$$(*F).c) $(kit_files) | $(B)/deps-student $(B)/deps-step
	@mkdir -p $(@D) && $(PY) -m labs.course.merged_source $(*F).c >$@.$$$$.c && \
	    gcc $(filter-out -g,$(CFLAGS)) -O2 -DNDEBUG $(reference_flags) -fno-common -fno-ident -I$(KIT)/include \
	    -x c -c - -o $@.$$$$ <$@.$$$$.c && rm $@.$$$$.c && \
	    objcopy --strip-unneeded $(reference_symbols) $@.$$$$ && mv $@.$$$$ $@
endif
