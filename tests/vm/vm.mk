# SPDX-License-Identifier: GPL-2.0-only
#
# The VMs of tests/vm run the binaries that `make test` builds. Kernels are cached in $(O)/vm.

VM_TESTS    := tests/vm/matrix.sh tests/vm/host.sh
CRAFTED	    := $(O)/tests/vm/crafted
TO_PEER     := $(O)/tests/vm/redirect_peer.bpf.o
VM_NEEDS    := $(O)/chaos bpf-arch $(METER) $(BPF_TEST_BINS) $(NETNS_TOOLS) $(CRAFTED) $(TO_PEER)

# Several tests of tests/bpf are linked into one program; see tests/vm/crafted.c.
$(O)/tests/vm/main_%.o: $(O)/tests/bpf/test_%.o
	@mkdir -p $(@D)
	$(Q)objcopy --redefine-sym main=main_$* $< $@

$(O)/tests/vm/crafted.o: tests/vm/crafted.c | $(O)/libraries $(SKELS)
	$(call msg,CC,$@)
	@mkdir -p $(@D)
	$(Q)$(CC) $(UNIT_CFLAGS) -Ibpf -c $< -o $@

$(CRAFTED): %: %.o $(patsubst %,$(O)/tests/vm/main_%.o,delay devices dns effects parse replies window) \
		$(BPF_TEST_HELPERS) $(BPF_TEST_LIBS)
	$(call msg,TEST,$@)
	$(Q)$(CC) $(ALL_LDFLAGS) $(UNIT_SAN) -o $@ $^ -lcmocka $(LIBS)

$(TO_PEER): tests/vm/redirect_peer.bpf.c
	$(call msg,BPF,$@)
	@mkdir -p $(@D)
	$(Q)$(CLANG) $(BPF_CFLAGS) $(patsubst %,-I%,$(wildcard /usr/include/$(HOST_ARCH)-linux-gnu)) -MF $@.d -MT $@ -c $< -o $@

check-vm: deps-test ## every fault on Linux 5.10, 6.1, 6.12, 6.18, 7.3 in qemu, and here (KERNELS="6.1 7.3")
	+$(Q)$(REMAKE) $(VM_NEEDS)
	$(Q)$(TEST_RUN) $(VM_TESTS)

netem: deps-bench ## compare chaos with netem on every fault that both have, in qemu (KERNEL=6.12)
	+$(Q)$(REMAKE) $(O)/chaos $(METER)
	$(Q)O=$(abspath $(O)) tests/bench/netem $(or $(KERNEL),6.12)

.PHONY: check-vm netem
