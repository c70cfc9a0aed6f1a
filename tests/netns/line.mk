# SPDX-License-Identifier: GPL-2.0-only
#
# holdctl: a sanitized test driver for the TAP queue of the delay line, for delay_line*.sh.
# hold_path: a minimal BPF program that redirects packets to it.

NETNS_TOOLS  += $(O)/tests/netns/holdctl $(O)/tests/netns/hold_path.bpf.o
HOLDCTL_LIBS := $(call unit_libs,inject)

$(O)/tests/netns/holdctl: tests/netns/tools/holdctl.c $(HOLDCTL_LIBS)
	$(call msg,TEST,$@)
	@mkdir -p $(@D)
	$(Q)$(CC) $(UNIT_CFLAGS) -o $@ $< $(HOLDCTL_LIBS) $(LIBS)

$(O)/tests/netns/hold_path.bpf.o: tests/netns/tools/hold_path.bpf.c
	$(call msg,BPF,$@)
	@mkdir -p $(@D)
	$(Q)$(CLANG) $(BPF_CFLAGS) $(patsubst %,-I%,$(wildcard /usr/include/$(HOST_ARCH)-linux-gnu)) -MF $@.d -MT $@ -c $< -o $@
