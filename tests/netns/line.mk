# SPDX-License-Identifier: GPL-2.0-only
#
# tapqctl: a sanitized test driver for the TAP queue of the delay line, for delay_line*.sh.
# tapq_path: a minimal BPF program that redirects packets to it.

NETNS_TOOLS  += $(O)/tests/netns/tapqctl $(O)/tests/netns/tapq_path.bpf.o
TAPQCTL_LIBS := $(call unit_libs,inject)

$(O)/tests/netns/tapqctl: tests/netns/tools/tapqctl.c $(TAPQCTL_LIBS)
	$(call msg,TEST,$@)
	@mkdir -p $(@D)
	$(Q)$(CC) $(UNIT_CFLAGS) -o $@ $< $(TAPQCTL_LIBS) $(LIBS)

$(O)/tests/netns/tapq_path.bpf.o: tests/netns/tools/tapq_path.bpf.c
	$(call msg,BPF,$@)
	@mkdir -p $(@D)
	$(Q)$(CLANG) $(BPF_CFLAGS) $(patsubst %,-I%,$(wildcard /usr/include/$(HOST_ARCH)-linux-gnu)) -MF $@.d -MT $@ -c $< -o $@
