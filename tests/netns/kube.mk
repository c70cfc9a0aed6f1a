# SPDX-License-Identifier: GPL-2.0-only
#
# kubectlike: a command line for the API client, for kube_*.sh. It is sanitized; `-plain` is not, for measurements.
# chaos-sanitized: for kube_submit.sh, to detect a use after free when the watched object is replaced by a newer version.

NETNS_TOOLS += $(O)/tests/netns/kubectlike $(O)/tests/netns/kubectlike-plain $(O)/tests/netns/chaos-sanitized
KUBECTLIKE  := tests/netns/tools/kubectlike.c
KUBE_LIBS   := $(call unit_libs,k8s)
KUBE_PLAIN  := $(call libs,k8s)

$(O)/tests/netns/kubectlike: $(KUBECTLIKE) $(KUBE_LIBS)
	$(call msg,TEST,$@)
	@mkdir -p $(@D)
	$(Q)$(CC) $(UNIT_CFLAGS) -o $@ $< $(KUBE_LIBS) $(LIBS)

$(O)/tests/netns/kubectlike-plain: $(KUBECTLIKE) $(KUBE_PLAIN)
	$(call msg,TEST,$@)
	@mkdir -p $(@D)
	$(Q)$(CC) $(ALL_CFLAGS) -MF $@.d -MT $@ -o $@ $< $(KUBE_PLAIN) $(LIBS)

CLI_LIBS := $(call unit_libs,cli)

$(O)/tests/netns/chaos-sanitized: $(CLI_LIBS)
	$(call msg,LINK,$@)
	@mkdir -p $(@D)
	$(Q)$(CC) $(ALL_LDFLAGS) $(UNIT_SAN) -o $@ $(CLI_LIBS) $(LIBS)
