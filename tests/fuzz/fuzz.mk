# SPDX-License-Identifier: GPL-2.0-only
#
# Every parser of untrusted input has a target, tests/fuzz/fuzz_TARGET.c, built with libFuzzer, ASan and UBSan.
# Its seeds are in tests/fuzz/corpus/TARGET, and its dictionary, if any, in tests/fuzz/dict/TARGET.
# tests/fuzz/run defines what counts as a finding.

FUZZ_SECONDS ?= 300
FUZZ_SRCS    := $(sort $(wildcard tests/fuzz/fuzz_*.c))
FUZZ_TESTS   := tests/fuzz/smoke.sh
FUZZ_BINS    := $(patsubst tests/fuzz/%.c,$(O)/fuzz/%,$(FUZZ_SRCS))
FUZZ_USER    := $(patsubst user/%.c,$(O)/fuzz/user/%.o,$(filter-out %/main.c,$(foreach m,$(MODULES),$(call srcs,$(m)))))
FUZZ_LIB     := $(O)/fuzz/libuser.a
FUZZ_SAN     := -fno-omit-frame-pointer -fno-sanitize-recover=all
# Under pointer-overflow, clang also reports NULL + 0, the end of an empty array, which C2y defines (N3322). The unit tests
# keep that check, as gcc implements it.
FUZZ_CHECKS  := address,undefined -fno-sanitize=pointer-overflow
# With -O1 clang takes nine times as long to compile sanitized code.
FUZZ_CFLAGS   = $(filter-out $(WARN) -O2 -g,$(ALL_CFLAGS)) -O0 -g1 $(FUZZ_SAN) -MF $@.d -MT $@

$(O)/fuzz/user/%.o: user/%.c | $(O)/libraries $(SKELS) $(CLOCK)
	$(call msg,FUZZ,$@)
	@mkdir -p $(@D)
	$(Q)clang$(LLVM) $(FUZZ_CFLAGS) -fsanitize=fuzzer-no-link,$(FUZZ_CHECKS) -c $< -o $@

$(FUZZ_LIB): $(FUZZ_USER)
	$(call msg,AR,$@)
	$(Q)rm -f $@ && ar qcs $@ $^

$(FUZZ_BINS): $(O)/fuzz/%: tests/fuzz/%.c $(FUZZ_LIB)
	$(call msg,FUZZ,$@)
	$(Q)clang$(LLVM) $(FUZZ_CFLAGS) $(WARN) -fsanitize=fuzzer,$(FUZZ_CHECKS) -o $@ $< $(FUZZ_LIB) $(LIBS)

fuzz: $(FUZZ_BINS) ## fuzz each parser (FUZZ_SECONDS=300 each, two at a time)
	$(Q)O=$(abspath $(O)) tests/fuzz/run -s $(FUZZ_SECONDS) -j 2 $(patsubst $(O)/fuzz/fuzz_%,%,$(FUZZ_BINS))

check-fuzz: $(FUZZ_BINS) ## the same for a few seconds each (no root)
	$(Q)$(TEST_RUN) $(FUZZ_TESTS)

.PHONY: fuzz check-fuzz
