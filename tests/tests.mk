# SPDX-License-Identifier: GPL-2.0-only
#
# The tests, from the bottom up. tests/run runs them and adds up the results.
#
#   tests/lint/*.sh              format, shellcheck, mandoc, and the structure of user/; no root
#   tests/unit/MODULE/**/test_*.c  links only MODULE and the modules that it may call; no root
#   tests/fuzz/fuzz_*.c          fuzzing of every parser of untrusted input; no root
#   tests/truth/test_*.sh        every metric and finding agrees with the log of a scripted service; root for real packets
#   tests/bpf/test_*.c           the BPF programs on crafted packets (BPF_PROG_TEST_RUN); root
#   tests/netns/*.sh             in network namespaces: data path, selectors, lab, command line; root
#   tests/safety/*.sh            nothing is left behind, whatever happens; root
#   tests/vm/matrix.sh           the same programs and every fault on five kernels (qemu); root
#   tests/vm/host.sh             every fault on this kernel; root
#   tests/experiments/*.sh       the shipped experiments have their documented outcomes; root
#   tests/explore/*.sh           the search finds the known bugs of a test store, and none where there is none; root
#   tests/ci/*.sh                the GitHub action and the Compose service, in make test-all; root
#   tests/kube/*.sh              the agents on a real two-node cluster; root
#
# The C tests are built with ASan and UBSan.

unit_tests   = $(sort $(wildcard $(patsubst %,tests/unit/$(1)/%$(2),test_* */test_* */*/test_*)))
UNIT_SRCS   := $(call unit_tests,*,.c)
UNIT_BINS   := $(patsubst tests/unit/%.c,$(O)/unit/%,$(UNIT_SRCS))
UNIT_SAN    := $(if $(SANITIZE),,-fsanitize=address,undefined -fno-omit-frame-pointer -fno-sanitize-recover=all)
# Without optimization, sanitized code compiles in half the time.
UNIT_OPT     = $(patsubst -O2,-O0,$(patsubst -g,-g1,$(ALL_CFLAGS))) $(UNIT_SAN)
UNIT_CFLAGS  = $(UNIT_OPT) -Itests -MF $@.d -MT $@
unit_lib     = $(O)/unit/lib$(1).a
unit_libs    = $(foreach m,$(1) $(DEPS_$(1)),$(call unit_lib,$(m)))

# Linked into each cmocka program: TEST=NAME runs one test.
ONLY	    := $(O)/tests/only.o
$(ONLY): tests/lib/only.c
	$(call msg,CC,$@)
	@mkdir -p $(@D)
	$(Q)$(CC) $(UNIT_CFLAGS) -c $< -o $@

# Compile and link separately, because ccache caches only compilation.
$(O)/unit/%.o: tests/unit/%.c | $(O)/libraries $(SKELS)
	$(call msg,CC,$@)
	@mkdir -p $(@D)
	$(Q)$(CC) $(UNIT_CFLAGS) -c $< -o $@

# Sanitized builds of the modules.
$(O)/unit/user/%.o: user/%.c | $(O)/libraries
	$(call msg,CC,$@)
	@mkdir -p $(@D)
	$(Q)$(CC) $(UNIT_OPT) -c $< -o $@

unit_objs    = $(patsubst user/%.c,$(O)/unit/user/%.o,$(call srcs,$(1)))
$(call unit_objs,inject): | $(SKELS)
$(call unit_objs,lab): | $(CLOCK)

define unit_module
$(call unit_lib,$(1)): $(call members,$(call unit_lib,$(1)),$(call unit_objs,$(1)))
	@mkdir -p $$(@D)
	$(Q)$$(archive)
$(patsubst tests/unit/%.c,$(O)/unit/%,$(call unit_tests,$(1),.c)): $(O)/unit/%: $(O)/unit/%.o $(ONLY) $(call unit_libs,$(1))
	$$(call msg,TEST,$$@)
	$(Q)$(CC) $(ALL_LDFLAGS) $(UNIT_SAN) -o $$@ $$< $(ONLY) $(call unit_libs,$(1)) -lcmocka $(LIBS)
endef
$(foreach r,$(MODULES),$(eval $(call unit_module,$(r))))

# The BPF programs on crafted packets: each test_*.c is a program, linked with the other files there.
BPF_TEST_SRCS := $(wildcard tests/bpf/test_*.c)
BPF_TEST_BINS := $(patsubst tests/bpf/%.c,$(O)/tests/bpf/%,$(BPF_TEST_SRCS))
BPF_TEST_HELPERS := $(patsubst tests/bpf/%.c,$(O)/tests/bpf/%.o,$(filter-out $(BPF_TEST_SRCS),$(wildcard tests/bpf/*.c)))
BPF_TEST_LIBS := $(call unit_libs,inject)

$(O)/tests/bpf/%.o: tests/bpf/%.c | $(O)/libraries $(SKELS)
	$(call msg,CC,$@)
	@mkdir -p $(@D)
	$(Q)$(CC) $(UNIT_CFLAGS) -Ibpf -c $< -o $@

$(BPF_TEST_BINS): %: %.o $(ONLY) $(BPF_TEST_HELPERS) $(BPF_TEST_LIBS)
	$(call msg,TEST,$@)
	$(Q)$(CC) $(ALL_LDFLAGS) $(UNIT_SAN) -o $@ $^ -lcmocka $(LIBS)

# Programs that scripts in tests/netns need: NETNS_TOOLS.
include tests/netns/datapath.mk
include tests/netns/kube.mk
include tests/netns/lab.mk
include tests/netns/line.mk
include tests/netns/recorder.mk

# Measurement tools and benchmarks.
include tests/tools/meter.mk
include tests/bench/bench.mk

# The test subject of `chaos explore`.
include tests/explore/explore.mk

# Fuzz targets.
include tests/fuzz/fuzz.mk

LINT_TESTS	 := $(sort $(wildcard tests/lint/test_*.sh))
UNIT_TESTS	 := $(UNIT_BINS) $(call unit_tests,*,.sh)
TRUTH_TESTS	 := $(sort $(wildcard tests/truth/test_*.sh))
BPF_TESTS	 := $(BPF_TEST_BINS) $(wildcard tests/bpf/*.sh)
NETNS_TESTS	 := $(sort $(wildcard tests/netns/*.sh))
SAFETY_TESTS	 := $(sort $(wildcard tests/safety/test_*.sh))
EXPERIMENT_TESTS := $(sort $(wildcard tests/experiments/test_*.sh tests/explore/test_*.sh))
CI_TESTS	 := $(sort $(wildcard tests/ci/test_*.sh))
# With the unit tests these cover most of the code: data path, delay line, selectors, lab, command line.
QUICK_TESTS	 := $(patsubst %,tests/netns/%.sh,datapath_partition datapath_loss datapath_scan delay_line lab_fail \
			lab_servers select_hosts readme_faults)

# These unit tests take 5 to 25 s of CPU time each, so test-quick omits them.
SLOW_UNIT_TESTS	 := $(patsubst %,tests/unit/%.sh,report/test_soak report/test_compare cli/test_help) \
		    $(patsubst %,$(O)/unit/%,judge/check/test_planted judge/check/test_exhaustive judge/verdict/test_compare \
			judge/analysis/test_checks explore/test_search)

include tests/vm/vm.mk
include tests/kube/kube.mk

# ALLOWED_SKIPS=FILE makes every skip a failure that FILE does not allow; see tests/run.
TEST_RUN     = O=$(abspath $(O)) CHAOS=$(abspath $(O)/chaos) tests/run -l $(O)/test-logs -j $(JOBS) \
	       $(if $(ALLOWED_SKIPS),-s $(ALLOWED_SKIPS))
MAIN_TESTS   = $(LINT_TESTS) $(UNIT_TESTS) $(FUZZ_TESTS) $(TRUTH_TESTS) $(BPF_TESTS) $(NETNS_TESTS) $(SAFETY_TESTS) \
	       $(EXPERIMENT_TESTS) $(VM_TESTS)
ALL_TOOLS    = $(O)/chaos $(BPF_TEST_BINS) $(NETNS_TOOLS) $(METER) $(STORE) $(STRATEGIES) $(CRAFTED) $(TO_PEER)

test-tools: $(NETNS_TOOLS) $(METER) $(STORE) $(STRATEGIES)

compile: all check-layers $(UNIT_BINS) $(ALL_TOOLS) bench-tools ## build the program, its tests and its benchmarks

# Install the test dependencies in parallel with the build.
test-setup: deps-unit deps-fuzz
	+$(Q)$(MAKE) deps-test & $(REMAKE) compile $(FUZZ_BINS); built=$$?; wait $$! && exit $$built
	$(Q)tests/run --self-test > /dev/null || { tests/run --self-test; exit 1; }

test: test-setup ## install, build everything, and run the tests that CI runs (as root)
	$(Q)KERNELS="$(or $(KERNELS),7.3 5.10)" $(TEST_RUN) $(MAIN_TESTS) $(KUBE_SMOKE)

test-all: test-setup deps-image ## the same with clang-tidy, ThreadSanitizer, all kernels, all cluster tests and the image
	+$(Q)$(MAKE) lint check-long check-tsan check-defects check-dist
	$(Q)PAUSE_MINORITY=1 $(TEST_RUN) $(MAIN_TESTS) $(KUBE_TESTS) tests/kube/image.sh tests/vm/ssh.sh $(wildcard tests/long/*.sh) $(CI_TESTS)

test-quick: deps-test ## a selection: most unit tests, BPF programs, the main tests in network namespaces (as root)
	+$(Q)$(REMAKE) $(UNIT_BINS) $(ALL_TOOLS)
	$(Q)$(TEST_RUN) $(filter-out $(SLOW_UNIT_TESTS),$(UNIT_TESTS)) $(BPF_TESTS) $(QUICK_TESTS)

unit: $(UNIT_BINS)

check: deps-unit ## unit tests (no root)
	+$(Q)$(REMAKE) $(O)/chaos $(UNIT_BINS)
	$(Q)$(TEST_RUN) $(UNIT_TESTS)

check-long: $(O)/unit/judge/check/test_exhaustive ## compare each checker with an exhaustive search on 200,000 histories
	$(Q)CHAOS_CHECK_HISTORIES=200000 $<

TRUTH	     = O=$(abspath $(O)) CHAOS=$(abspath $(O)/chaos) tests/truth

check-truth: $(O)/chaos ## compare every metric and finding with the ground truth, in virtual time (SEEDS=2000)
	$(Q)$(TRUTH)/run.py --seeds 0..$$(($(or $(SEEDS),2000) - 1)) --jobs $(JOBS) --gate

check-defects: $(O)/chaos ## reintroduce each known defect of the verdict, and check that the ground-truth test catches it (as root)
	$(Q)$(TRUTH)/run.py --real --family stalled --seeds 0..1
	$(Q)$(TRUTH)/defects.py

check-bpf: deps-unit ## the BPF programs on crafted packets (as root, like all below)
	+$(Q)$(REMAKE) $(BPF_TEST_BINS)
	$(Q)$(TEST_RUN) $(BPF_TESTS)

check-netns: deps-test ## data path, lab and command line in network namespaces
	+$(Q)$(REMAKE) $(ALL_TOOLS)
	$(Q)$(TEST_RUN) $(NETNS_TESTS)

check-safety: deps-test ## nothing is left behind after SIGKILL at random times (KILLS=200) or other failures
	+$(Q)$(REMAKE) $(O)/chaos
	$(Q)$(TEST_RUN) $(SAFETY_TESTS)

soak: deps-test ## a recurring fault for an hour, with its controller killed every minute (MINUTES=60)
	+$(Q)$(REMAKE) $(O)/chaos
	$(Q)tests/safety/soak.sh

# The scripts that exercise threads: the control thread, ptrace stops, parallel attach, and workload clients.
TSAN_TESTS := $(patsubst %,tests/netns/%.sh,cli processes lab_servers probes recorder_memcached roles_faults)

# -Wno-tsan: the only fence orders stores for the BPF programs, which ThreadSanitizer cannot see anyway.
check-tsan: deps-test ## the threaded parts under ThreadSanitizer
	+$(Q)$(REMAKE) O=$(O)/tsan SANITIZE=thread CFLAGS='-O1 -g1 -Wno-tsan' run-tsan

run-tsan: $(O)/chaos $(NETNS_TOOLS) $(METER)
	$(Q)O=$(abspath $(O)) tests/tools/tsan $(TSAN_TESTS)

# Counters are mapped from their files, so that sandboxed, killed and _exit()ing processes are counted too.
COVERAGE_CC = clang$(LLVM) -fprofile-instr-generate=$(abspath $(O))/coverage/profiles/%c%m.profraw -fcoverage-mapping \
	      -mllvm -runtime-counter-relocation -Qunused-arguments

coverage: deps-test deps-coverage ## line and function coverage of user/ by module (as root; TESTS=... to select)
	+$(Q)$(REMAKE) O=$(O)/coverage CC='$(COVERAGE_CC)' UNIT_SAN= CFLAGS=-O0 run-coverage

run-coverage: all $(UNIT_BINS) $(ALL_TOOLS)
	$(Q)O=$(abspath $(O)) LLVM=$(LLVM) tests/tools/coverage -j $(JOBS) \
		$(or $(TESTS),$(UNIT_TESTS) $(BPF_TESTS) $(NETNS_TESTS) $(SAFETY_TESTS) $(EXPERIMENT_TESTS))

check-experiments: deps-test ## the shipped experiments have their documented outcomes
	+$(Q)$(REMAKE) $(O)/chaos $(STORE) $(STRATEGIES)
	$(Q)$(TEST_RUN) $(EXPERIMENT_TESTS)

.PHONY: compile test-tools test-setup test test-all check-tsan run-tsan coverage run-coverage \
	test-quick unit check check-long check-truth check-defects check-bpf check-netns check-safety soak check-experiments
