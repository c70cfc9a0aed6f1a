# SPDX-License-Identifier: GPL-2.0-only
#
# recctl: a sanitized test driver for probes and a workload, for recorder_*.sh.

NETNS_TOOLS += $(O)/tests/netns/recctl
RECCTL_LIBS := $(call unit_libs,observe)

$(O)/tests/netns/recctl: tests/netns/tools/recctl.c $(RECCTL_LIBS)
	$(call msg,TEST,$@)
	@mkdir -p $(@D)
	$(Q)$(CC) $(UNIT_CFLAGS) -o $@ $< $(RECCTL_LIBS) $(LIBS)

NETNS_TOOLS += $(O)/tests/netns/kafkamock

$(O)/tests/netns/kafkamock: tests/netns/tools/kafkamock.c
	$(call msg,TEST,$@)
	@mkdir -p $(@D)
	$(Q)$(CC) $(ALL_CFLAGS) -MF $@.d -MT $@ -o $@ $< -lrdkafka
