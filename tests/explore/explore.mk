# SPDX-License-Identifier: GPL-2.0-only
#
# store: a replicated store with bugs that can be enabled, for `chaos explore` to find.

STORE := $(O)/tools/store

# Linked statically, because tests/kube runs it in an otherwise empty image.
$(STORE): tests/explore/store.c tests/explore/raft.c tests/explore/raft.h
	$(call msg,CC,$@)
	@mkdir -p $(@D)
	$(Q)$(CC) -O2 $(filter-out -O0 -MMD -MP,$(ALL_CFLAGS)) -Itests $(ALL_LDFLAGS) $(if $(SANITIZE),,-static) -o $@ $(filter %.c,$^)

# strategies: measures how many trials the search needs, in virtual time.
STRATEGIES	:= $(O)/tools/strategies
STRATEGIES_SRCS := $(addprefix tests/explore/,strategies.c virtual.c raft.c)
STRATEGIES_LIBS := $(call libs,explore)

$(STRATEGIES): $(STRATEGIES_SRCS) $(wildcard tests/explore/*.h) $(STRATEGIES_LIBS)
	$(call msg,BENCH,$@)
	@mkdir -p $(@D)
	$(Q)$(CC) -O2 $(filter-out -O0 -MMD -MP,$(ALL_CFLAGS)) -Itests $(ALL_LDFLAGS) -o $@ $(STRATEGIES_SRCS) $(STRATEGIES_LIBS) $(LIBS)

bench-explore: $(STRATEGIES) ## how many trials the search needs for each bug of the test store, guided and at random
	$(Q)$<

.PHONY: bench-explore
