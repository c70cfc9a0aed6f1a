# SPDX-License-Identifier: GPL-2.0-only
#
# labctl: a sanitized test driver for the lab module, for lab_*.sh.

NETNS_TOOLS += $(O)/tests/netns/labctl
LABCTL_LIBS := $(call unit_libs,lab)

$(O)/tests/netns/labctl: tests/netns/tools/labctl.c $(LABCTL_LIBS)
	$(call msg,TEST,$@)
	@mkdir -p $(@D)
	$(Q)$(CC) $(UNIT_CFLAGS) -o $@ $< $(LABCTL_LIBS) $(LIBS)
