# SPDX-License-Identifier: GPL-2.0-only
#
# make bench measures the overhead of chaos and of other tools in the same run. The raw results stay in $(O)/bench. ROUNDS=N
# sets the number of rounds per measurement.

comma	     := ,
BENCH_TOOLS  := $(patsubst %,$(O)/bench/%,cost blast inject throughput arm heal hook owners owner_cost)
BENCH_LIBS   := $(call libs,inject)
BENCH_CFLAGS  = $(ALL_CFLAGS) -Ibpf -Itests/bpf -Itests/bench -I$(O)/bench -MF $@.d -MT $@
BENCH_HELPERS_cost := tests/bpf/harness.c tests/bpf/frame.c
BENCH_HELPERS_blast := tests/bench/lane.c
BENCH_HELPERS_inject := tests/bench/lane.c
BENCH_LDFLAGS_arm := $(patsubst %,-Wl$(comma)--wrap=%,compile__plan bpf_object__open_skeleton \
	bpf_object__load_skeleton dp_maps__update hooks__sync)

$(O)/bench/driver.bpf.o: tests/bench/driver.bpf.c
	$(call msg,BPF,$@)
	@mkdir -p $(@D)
	$(Q)$(CLANG) $(BPF_CFLAGS) $(patsubst %,-I%,$(wildcard /usr/include/$(HOST_ARCH)-linux-gnu)) -MF $@.d -MT $@ -c $< -o $@

$(O)/bench/driver.skel.h: $(O)/bench/driver.bpf.o
	$(call msg,SKEL,$@)
	$(Q)$(BPFTOOL) gen skeleton $< name driver_bpf > $@.tmp && mv $@.tmp $@

$(BENCH_TOOLS): $(O)/bench/%: tests/bench/%.c tests/bench/lane.c tests/bpf/harness.c tests/bpf/frame.c $(BENCH_LIBS) | $(SKELS) $(O)/bench/driver.skel.h
	$(call msg,BENCH,$@)
	@mkdir -p $(@D)
	$(Q)$(CC) $(BENCH_CFLAGS) -o $@ $< $(BENCH_HELPERS_$*) $(BENCH_LDFLAGS_$*) $(BENCH_LIBS) -lcmocka $(LIBS)

$(O)/bench/check_history: tests/bench/check_history.c $(call libs,judge)
	$(call msg,BENCH,$@)
	@mkdir -p $(@D)
	$(Q)$(CC) $(ALL_CFLAGS) -MF $@.d -MT $@ -o $@ $< $(call libs,judge) $(LIBS)

bench-check: $(O)/bench/check_history ## the cost of checking a history of a million operations
	$(Q)$<

$(O)/bench/pace: tests/bench/pace.c
	$(call msg,BENCH,$@)
	@mkdir -p $(@D)
	$(Q)$(CC) $(ALL_CFLAGS) -MF $@.d -MT $@ -o $@ $<

bench-recorder: $(O)/chaos $(O)/bench/pace ## the cost of recording at 100,000 packets and 5,000 operations per second (as root)
	$(Q)O=$(abspath $(O)) tests/bench/recorder
	$(Q)O=$(abspath $(O)) tests/bench/recorder 100000 20 5000

bench-agents: deps-test $(O)/chaos ## the load of a run with 20 nodes and 500 pods on the agents and the API server (as root, NODES=20 EACH=25)
	$(Q)O=$(abspath $(O)) tests/bench/agents.sh

bench-tools: $(BENCH_TOOLS) $(O)/bench/check_history $(O)/bench/pace $(O)/chaos $(METER)

bench: deps-bench ## the overhead of chaos, compared with nftables, iptables and netem (as root, ten minutes)
	+$(Q)$(REMAKE) bench-tools
	$(Q)O=$(abspath $(O)) tests/bench/run

.PHONY: bench bench-tools bench-agents bench-check bench-recorder
