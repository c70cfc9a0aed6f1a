# SPDX-License-Identifier: GPL-2.0-only
#
# A real cluster: tests/kube/suite.sh starts it once for all scripts. Kubernetes is downloaded from conda-forge, once
# per KUBE_VERSION (default: 1.34).

KUBE_TESTS := tests/kube/suite.sh
KUBE_SMOKE := tests/kube/smoke.sh
KUBE_TOOLS := $(O)/tests/netns/netio $(O)/tools/store $(O)/tools/load_objects

$(O)/tools/load_objects: tests/kube/load_objects.c $(call libs,k8s)
	$(call msg,TEST,$@)
	@mkdir -p $(@D)
	$(Q)$(CC) $(ALL_CFLAGS) -MF $@.d -MT $@ -o $@ $< $(call libs,k8s) $(LIBS)

check-kube: deps-test ## the agents on a real cluster of two nodes (KUBE_VERSION=1.34)
	+$(Q)$(REMAKE) $(O)/chaos $(KUBE_TOOLS)
	$(Q)$(TEST_RUN) $(KUBE_TESTS)

check-image: deps-test deps-image ## build chaos/k8s/Dockerfile, and run its agents on the cluster (as root, minutes)
	+$(Q)$(REMAKE) $(O)/chaos $(KUBE_TOOLS)
	$(Q)$(TEST_RUN) tests/kube/image.sh

.PHONY: check-kube check-image
