# SPDX-License-Identifier: GPL-2.0-only
#
# Sanitized helpers for datapath_*.sh: dpctl drives the data plane directly, netio counts and times packets, and
# other attaches third-party BPF programs.

DATAPATH_TOOLS := $(patsubst %,$(O)/tests/netns/%,dpctl netio other)
NETNS_TOOLS    += $(DATAPATH_TOOLS) $(O)/tests/netns/other.bpf.o $(O)/tests/netns/shortconn $(O)/tests/netns/reexec
DATAPATH_LIBS  := $(call unit_libs,inject)

$(DATAPATH_TOOLS): $(O)/tests/netns/%: tests/netns/tools/%.c $(DATAPATH_LIBS)
	$(call msg,TEST,$@)
	@mkdir -p $(@D)
	$(Q)$(CC) $(UNIT_CFLAGS) -o $@ $< $(DATAPATH_LIBS) $(LIBS)

# Not sanitized, because they must be as fast as possible.
$(O)/tests/netns/shortconn $(O)/tests/netns/reexec: $(O)/tests/netns/%: tests/netns/tools/%.c $(call lib,lib)
	$(call msg,TEST,$@)
	@mkdir -p $(@D)
	$(Q)$(CC) $(ALL_CFLAGS) -MF $@.d -MT $@ -o $@ $^ $(LIBS)

$(O)/tests/netns/other.bpf.o: tests/netns/tools/other.bpf.c
	$(call msg,BPF,$@)
	@mkdir -p $(@D)
	$(Q)$(CLANG) $(BPF_CFLAGS) $(patsubst %,-I%,$(wildcard /usr/include/$(HOST_ARCH)-linux-gnu)) -MF $@.d -MT $@ -c $< -o $@
