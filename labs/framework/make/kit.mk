# Builds the kit: the parts of a host that students do not write.

KIT := $(B)/kit
node_c := $(wildcard $(F)/base/*.c $(F)/wire/*.c $(F)/env/*.c) $(F)/store/memory.c
lab_c := $(filter-out $(wildcard labs/lab*/figures*),$(wildcard labs/lab*/*.c))
lib_c := $(sort $(wildcard $(F)/lib/*.c))
kit_c := $(wildcard $(F)/host/*.c) $(node_c) $(lib_c)
# In a student's folder, a lab's own objects are built when one of its hosts needs them.
lab_objects = $(call objects,$(KIT)/obj,$(filter labs/$1-%,$(lab_c)))
kit_o := $(call objects,$(KIT)/obj,$(kit_c) $(lab_c))
kit_files := $(patsubst labs/include/%,$(KIT)/include/%,$(wildcard labs/include/*/*)) \
    $(patsubst $(F)/host/compile/%,$(KIT)/%,$(wildcard $(F)/host/compile/*.* $(F)/host/compile/libc/*)) \
    $(patsubst labs/%,$(KIT)/%,$(wildcard labs/lab*/messages.h))

.PHONY: kit
kit: $(KIT)/stamp $(kit_o)
$(KIT)/stamp: $(call objects,$(KIT)/obj,$(kit_c) $(if $(originals),,$(lab_c))) $(kit_files) $(KIT)/declared-symbols \
    $(F)/scripts/archive-library.sh
	@rm -f $(filter-out $(kit_o),$(wildcard $(KIT)/obj/*/*.o)) # remove objects of deleted sources
	@rm -rf $(filter-out $(dir $(kit_o)),$(wildcard $(KIT)/obj/lab*/)) # and of deleted labs
	@sh $(F)/scripts/archive-library.sh $(KIT)/lib $(KIT)/declared-symbols $(call objects,$(KIT)/obj,$(lib_c))
	@touch $@
$(KIT)/declared-symbols: $(F)/host/compile/c-tokens.awk $(F)/scripts/list-symbols.awk \
    $(sort $(wildcard labs/include/dynamo/*.h labs/include/lib/*.h)) | $(B)/deps-student
	@mkdir -p $(@D) && text=$$(gcc $(c_standard) -w -E -Ilabs/include $(addprefix -include ,$(filter %.h,$^)) -x c /dev/null) && \
	    printf '%s\n' "$$text" | LC_ALL=C awk $(addprefix -f ,$(filter %.awk,$^)) >$@.$$$$ && mv $@.$$$$ $@
$(KIT)/include/%: labs/include/%
	@mkdir -p $(@D) && cp $< $@
# A contract includes its lab's messages as "../lab6-name/messages.h".
$(KIT)/%/messages.h: labs/%/messages.h
	@mkdir -p $(@D) && cp $< $@
$(KIT)/%: $(F)/host/compile/%
	@mkdir -p $(@D) && cp $< $@
# Use-after-return detection is disabled here, because only student code needs it. The
# path prefix dynamo-kit/ lets crash reports distinguish the kit's files from the
# student's. In a host, memory that student code allocated must be freed with host_free.
# PWD keeps this folder's path out of the objects, whose hash versions the grades.
# Precise variable tracking would only add compile time, since students debug their own code.
$(KIT)/obj/%.o: $$(call source,$$*.c) $(F)/make/kit.mk $(F)/make/options.mk | $(B)/deps-student
	@mkdir -p $(@D) && PWD=/proc/self/cwd gcc $(CFLAGS) $(SANITIZE) --param asan-use-after-return=0 -O2 -MMD -MP \
	    -fno-var-tracking-assignments -ffile-prefix-map=labs/=dynamo-kit/ -DSTUDENT_FREE=host_free -Ilabs/include -I$(F)/host -I$(F) -Ilabs -c $< -o $@
# The library runs on behalf of student code, so undefined behaviour in it is fatal too.
$(KIT)/obj/lib/%.o: CFLAGS += -fno-sanitize-recover=all
