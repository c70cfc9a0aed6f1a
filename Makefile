# SPDX-License-Identifier: GPL-2.0-only
#
# All build output goes to $(O) (.output). `make help` lists the targets, V=1 shows the commands, and
# SANITIZE=address,undefined builds into a separate directory.

O	    ?= .output
V	    ?= 0
SANITIZE    ?=
PREFIX	    ?= /usr/local
DESTDIR	    ?=
VERSION	    := 0.1.0

# CLANG compiles the BPF programs. User space is C23, so its fuzzers, coverage and clang-tidy need the newer tools with this suffix.
CLANG	    ?= clang
LLVM	    ?= $(shell for v in -22 -20 -19; do command -v clang$$v >/dev/null && echo $$v && break; done)
# That clang also builds the program where the distribution has no GCC 16.
ifeq ($(origin CC),default)
CC	    := $(shell [ "$$(cc -dumpversion 2>/dev/null | cut -d . -f 1)" -ge 16 ] 2>/dev/null && echo cc || echo clang$(LLVM))
endif
# Ubuntu's bpftool is a wrapper that requires a package for the running kernel. The binary for any kernel works.
LINUX_TOOLS ?= /usr/lib/linux-tools
BPFTOOL	    ?= $(firstword $(shell for f in bpftool $(LINUX_TOOLS)/*/bpftool; do \
			"$$f" version >/dev/null 2>&1 && echo "$$f"; done; :) bpftool)
PKG_CONFIG  ?= pkg-config
LLVM_STRIP  ?= $(firstword $(shell command -v llvm-strip llvm-strip-14 2>/dev/null) llvm-strip)

HOST_ARCH   := $(shell uname -m)
ARCH	    := $(HOST_ARCH:aarch64=arm64)

ifeq ($(V),1)
Q	    :=
msg	    =
else
Q	    := @
msg	    = @printf '  %-8s %s\n' "$(1)" "$(patsubst $(O)/%,%,$(2))";
MAKEFLAGS   += --no-print-directory
endif

# The modules of user/, from the bottom up. Each is a directory with its subdirectories, and an archive. A module may call only
# the modules in its DEPS, which `make check-layers` proves by linking all of its objects against just those.
MODULES	     := lib systems spec record lab inject observe judge report run k8s explore cli
DEPS_lib     :=
DEPS_systems := lib
DEPS_spec    := systems lib
DEPS_record  := systems lib
DEPS_lab     := spec systems lib
DEPS_inject  := lab record spec systems lib
DEPS_observe := inject lab record spec systems lib
DEPS_judge   := record systems lib
DEPS_report  := judge record systems lib
DEPS_run     := report judge observe inject lab record spec systems lib
DEPS_k8s     := run $(DEPS_run)
DEPS_explore := k8s $(DEPS_k8s)
DEPS_cli     := explore $(DEPS_explore)

PKGS	    := libfyaml jansson libcurl hiredis libmnl libmicrohttpd libbpf tre libseccomp
# Only their headers are used: the libraries are loaded with dlopen() when needed (user/systems/library.h).
CLIENT_PKGS := libpq libmariadb rdkafka libnats librabbitmq sqlite3
CFLAGS	    ?= -O2 -g
# -Werror only with GCC 16, the reference compiler. New warnings of other compilers must not break the build.
WERROR	    := $(if $(filter 16 16.%,$(shell $(CC) -dumpversion 2>/dev/null)),-Werror)
WARN	    := -Wall -Wextra $(WERROR) -Wshadow -Wstrict-prototypes -Wmissing-prototypes -Wpointer-arith \
	       -Wwrite-strings -Wvla -Wundef -Wformat=2 -Wno-format-nonliteral \
	       -Wno-missing-field-initializers -Wno-unknown-warning-option -Wno-format-truncation
SAN	    := $(if $(SANITIZE),-fsanitize=$(SANITIZE) -fno-omit-frame-pointer -fno-sanitize-recover=all)
ALL_CFLAGS   = -std=gnu23 -D_GNU_SOURCE -DCHAOS_VERSION='"$(VERSION)"' $(WARN) $(CFLAGS) $(SAN) -pthread \
	       -Iuser -I$(O)/gen --embed-dir=$(O)/gen --embed-dir=. $(PKG_CFLAGS) -MMD -MP
# Evaluated when make starts, so targets that install packages build in a sub-make (REMAKE).
PKG_CFLAGS  := $(shell $(PKG_CONFIG) --cflags $(PKGS) 2>/dev/null)
# libcurl is loaded when it is needed (user/lib/curl.c).
LIBS	    := $(filter-out -lcurl%,$(shell $(PKG_CONFIG) --libs $(PKGS) 2>/dev/null)) -lelf -lz -lm
# It must find the two functions of nghttp2 that are defined there.
LIBS	    += $(addprefix -Xlinker --export-dynamic-symbol=nghttp2_session_,want_read mem_recv)
ALL_LDFLAGS  = $(LDFLAGS) $(SAN) -pthread

# The BPF programs and their headers remain C11, for Debian's clang 14.
# BTF has the names of the source files, which must not depend on the directory of the build.
BPF_CFLAGS  := -g -fdebug-compilation-dir=. -O2 -std=gnu11 -target bpf -mcpu=v3 -Wall -Wextra $(WERROR) \
	       -Wno-unused-function -Ibpf -MMD -MP

# A sanitized build never shares objects with a plain one. In a sub-make, $(O) already has the suffix.
ifneq ($(SANITIZE),)
override O  := $(patsubst %/sanitized,%,$(O))/sanitized
endif

# A parallel sub-make, which sees the packages that were just installed.
JOBS	    ?= $(shell nproc 2>/dev/null || echo 1)
REMAKE	     = $(MAKE) $(if $(Q),-s) $(if $(findstring -j,$(MAKEFLAGS)),,-j$(JOBS))

srcs	     = $(filter-out user/lab/preload/% $(OMIT_SRCS),$(sort $(wildcard $(patsubst %,user/$(1)/%.c,* */* */*/*))))
objs	     = $(patsubst user/%.c,$(O)/user/%.o,$(call srcs,$(1)))
lib	     = $(O)/lib$(1).a
# The archives of a module and of all that it may call, in link order.
libs	     = $(foreach m,$(1) $(DEPS_$(1)),$(call lib,$(m)))

# An archive is rebuilt when one of its objects is newer, or when its list of objects has changed, because removing a
# source file leaves no newer object. The list is stored next to the archive.
same	     = $(if $(subst x$(strip $(1))x,,x$(strip $(2))x),,yes)
members	     = $(2) $(if $(call same,$(file <$(1).members),$(2)),,FORCE)
archive	     = rm -f $@ && ar qcs $@ $(filter %.o,$^) && echo '$(filter %.o,$^)' >$@.members

MAN	    := $(O)/chaos.1 $(O)/chaos-experiment.5

all: $(O)/chaos $(MAN) bpf-arch ## build chaos

help: ## list the targets
	@awk -F ':.*## ' '/^[a-z][a-z-]*:.*## / { printf "  %-18s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

# ---- BPF: .bpf.c -> .bpf.o -> skeleton; every host compiles for both architectures ----

BPF_SRCS    := $(wildcard bpf/*.bpf.c)
BPF_NAMES   := $(patsubst bpf/%.bpf.c,%,$(BPF_SRCS))
SKELS	    := $(patsubst %,$(O)/gen/%.skel.h,$(BPF_NAMES))
ARCHES	    := x86_64 arm64
target_arch_x86_64 := x86
target_arch_arm64  := arm64

define bpf_rule
$(O)/bpf/$(1)/%.bpf.o: bpf/%.bpf.c | $(O)/libraries
	$$(call msg,BPF,$(1)/$$*)
	@mkdir -p $$(@D)
	$(Q)$(CLANG) $(BPF_CFLAGS) -D__TARGET_ARCH_$(target_arch_$(1)) -Ivmlinux/$(1) \
		$$(patsubst %,-I%,$$(wildcard /usr/include/$(HOST_ARCH)-linux-gnu)) \
		-MF $$@.d -MT $$@ -c $$< -o $$@
	$(Q)$(LLVM_STRIP) -g $$@
endef
$(foreach a,$(ARCHES),$(eval $(call bpf_rule,$(a))))

bpf-arch: $(foreach a,$(ARCHES),$(patsubst %,$(O)/bpf/$(a)/%.bpf.o,$(BPF_NAMES)))

$(O)/gen/%.skel.h: $(O)/bpf/$(ARCH)/%.bpf.o
	$(call msg,SKEL,$@)
	@mkdir -p $(@D)
	$(Q)$(BPFTOOL) gen object $(O)/gen/$*.linked.o $<
	$(Q)$(BPFTOOL) gen skeleton $(O)/gen/$*.linked.o name $*_bpf > $@.tmp && mv $@.tmp $@

# ---- user space ----

# Report what is missing or too old once, before anything is compiled.
$(O)/libraries:
	@mkdir -p $(@D)
	@CC='$(CC)' CLANG='$(CLANG)' BPFTOOL='$(BPFTOOL)' PKG_CONFIG='$(PKG_CONFIG)' .ci/check-versions $(PKGS) $(CLIENT_PKGS)
	@touch $@

# The commit that `chaos --version` names. The header is replaced only when its text changes.
COMMIT	    ?= $(or $(shell [ -e .git ] && git describe --always --dirty --abbrev=12 --exclude='*' 2>/dev/null),unknown)
$(O)/gen/commit.h: FORCE
	@mkdir -p $(@D)
	@line='#define CHAOS_COMMIT "$(COMMIT)"'; [ "$$line" = "$$(cat $@ 2>/dev/null)" ] || echo "$$line" >$@

$(foreach d,user unit/user,$(O)/$(d)/cli/main.o $(O)/$(d)/run/remote/connection.o): $(O)/gen/commit.h

$(O)/user/%.o: user/%.c | $(O)/libraries
	$(call msg,CC,$@)
	@mkdir -p $(@D)
	$(Q)$(CC) $(ALL_CFLAGS) -c $< -o $@

# Only the inject module includes the skeletons.
$(call objs,inject): | $(SKELS)

# The LD_PRELOAD library for clock faults on lab servers, which lab.c embeds.
CLOCK	    = $(O)/gen/clock.so
$(CLOCK): user/lab/preload/clock.c user/lab/clock_page.h | $(O)/libraries
	$(call msg,CC,$@)
	@mkdir -p $(@D)
	$(Q)$(CC) -std=gnu23 -D_GNU_SOURCE $(WARN) -O2 -fPIC -shared -Iuser -o $@ $< -ldl

$(call objs,lab): | $(CLOCK)

# The examples are embedded as the rows of a table of paths and contents. Their directories are prerequisites too, so
# that the table follows a file that is removed.
EXAMPLES    := $(sort $(wildcard chaos/experiments/*.yaml chaos/experiments/*/*.*))
$(O)/gen/example_files.h: $(EXAMPLES) $(sort $(dir $(EXAMPLES)))
	$(call msg,EMBED,$@)
	@mkdir -p $(@D)
	$(Q)for f in $(EXAMPLES:chaos/experiments/%=%); do \
		printf '{"%s", (const char *)(const unsigned char[]){\n#embed <chaos/experiments/%s> suffix(,)\n0}},\n' $$f $$f; done > $@

$(O)/user/cli/examples.o: $(O)/gen/example_files.h

define module_rule
$(call lib,$(1)): $(call members,$(call lib,$(1)),$(call objs,$(1)))
	$$(call msg,AR,$$@)
	@mkdir -p $$(@D)
	$(Q)$$(archive)
endef
$(foreach r,$(MODULES),$(eval $(call module_rule,$(r))))

$(O)/chaos: $(call libs,cli)
	$(call msg,LINK,$@)
	$(Q)$(CC) $(ALL_LDFLAGS) -o $@ -Wl,--whole-archive $(call lib,cli) -Wl,--no-whole-archive \
		$(foreach r,$(DEPS_cli),$(call lib,$(r))) $(LIBS)

# Link a whole archive against only the modules that it may call, so that any other reference is an undefined symbol.
$(O)/layers/%: $(call libs,cli)
	@mkdir -p $(@D)
	$(Q)$(CC) $(ALL_LDFLAGS) -Wl,--defsym=main=_start -o $@ -Wl,--whole-archive $(call lib,$*) -Wl,--no-whole-archive \
		$(foreach m,$(DEPS_$*),$(call lib,$(m))) $(LIBS)

check-layers: $(addprefix $(O)/layers/,$(filter-out cli,$(MODULES))) ## each module calls only the modules listed before it

# The man pages. Their reference sections are generated by chaos from its option tables.
$(MAN): $(O)/%: user/cli/% user/cli/generate.awk $(O)/chaos
	$(call msg,MAN,$@)
	$(Q)awk -v chaos=$(O)/chaos -f user/cli/generate.awk $< >$@.tmp && mv $@.tmp $@

include tests/tests.mk
include chaos/dist/dist.mk

-include $(shell find $(O) -path $(O)/dist-build -prune -o -type f -name '*.d' -print 2>/dev/null)

# ---- packages ----

deps: ## install the build dependencies (Debian, Ubuntu; as root)
	@.ci/install build

deps-test: ## install the dependencies of tests, lint and fuzzing
	@.ci/install build demo unit fuzz test lint

# Targets with further dependencies use one of these, which installs the missing packages or, without root, lists them.
deps-demo deps-unit deps-fuzz deps-coverage deps-lint deps-bench deps-image deps-dist: deps-%:
	@.ci/install build $*

# ---- demo ----

demo: deps-demo ## install, build, and record a split brain of Redis with its Sentinels (as root)
	+$(Q)$(REMAKE) $(O)/chaos
	$(Q)chaos/demo $(O)/chaos

# ---- lint, formatting and generated files ----

TIDY_SRCS   := $(foreach r,$(MODULES),$(call srcs,$(r)))
C_FILES	     = $(wildcard $(foreach d,bpf user tests,$(patsubst %,$(d)/%.[ch],* */* */*/* */*/*/*)))

# Depending on the object file reruns clang-tidy when the source or one of its headers has changed.
$(O)/lint/%.tidy: user/%.c $(O)/user/%.o .clang-tidy
	$(call msg,TIDY,$<)
	@mkdir -p $(@D)
	$(Q)clang-tidy$(LLVM) --quiet $< -- $(filter-out -MMD -MP -W%,$(ALL_CFLAGS)) 2>&1 | \
		{ grep -vE '^[0-9]+ warnings? (generated|treated)|^Suppressed|^Use -' || :; } > $@.tmp
	$(Q)if grep -qE '(warning|error):' $@.tmp; then cat $@.tmp; exit 1; fi; mv $@.tmp $@

lint: deps-lint ## clang-tidy, and tests/lint: clang-format, shellcheck, mandoc, structure
	+$(Q)$(REMAKE) all check-layers lint-c
	$(Q)$(TEST_RUN) $(LINT_TESTS)

lint-c: $(patsubst user/%.c,$(O)/lint/%.tidy,$(TIDY_SRCS))

# Files with sections that chaos generates; see user/cli/generate.awk.
GENERATED   := chaos/docs/faults.md chaos/k8s/crd-experiment.yaml chaos/k8s/chaosmesh/crds.yaml chaos/k8s/policy.yaml

generate: $(O)/chaos ## regenerate the CRDs, the admission policies, the table of faults and the schema of events
	$(Q)for f in $(GENERATED); do \
		awk -v chaos=$< -f user/cli/generate.awk $$f > $(O)/generated && cat $(O)/generated > $$f || exit 1; done
	$(Q)$< schema events > chaos/docs/events.schema.json

format: deps-lint ## format all C files with clang-format
	$(Q)clang-format -i $(C_FILES)

vmlinux: ## regenerate the CO-RE type headers from this kernel's BTF
	vmlinux/generate

# ---- install ----

install: $(O)/chaos $(MAN) ## install to $(DESTDIR)$(PREFIX): program, man pages, guides, completion, experiments
	install -D -m 755 $(O)/chaos $(DESTDIR)$(PREFIX)/bin/chaos
	install -D -m 644 $(O)/chaos.1 $(DESTDIR)$(PREFIX)/share/man/man1/chaos.1
	install -D -m 644 $(O)/chaos-experiment.5 $(DESTDIR)$(PREFIX)/share/man/man5/chaos-experiment.5
	sed -i 's,/usr/local/share,$(PREFIX)/share,' $(addprefix $(DESTDIR)$(PREFIX)/share/man/,man1/chaos.1 man5/chaos-experiment.5)
	install -D -m 644 -t $(DESTDIR)$(PREFIX)/share/doc/chaos chaos/docs/*
	install -D -m 644 -t $(DESTDIR)$(PREFIX)/share/doc/chaos/ci $(wildcard chaos/ci/*.*)
	install -D -m 644 -t $(DESTDIR)$(PREFIX)/share/doc/chaos/ci/action chaos/ci/action/action.yml
	sed -i -E -f chaos/dist/links.sed $(DESTDIR)$(PREFIX)/share/doc/chaos/*.md
	install -D -m 644 user/cli/completion.bash $(DESTDIR)$(PREFIX)/share/bash-completion/completions/chaos
	install -D -m 644 user/cli/completion.zsh $(DESTDIR)$(PREFIX)/share/zsh/site-functions/_chaos
	install -D -m 644 user/cli/completion.fish $(DESTDIR)$(PREFIX)/share/fish/vendor_completions.d/chaos.fish
	for f in $(EXAMPLES); do install -D -m 644 $$f $(DESTDIR)$(PREFIX)/share/$$f || exit 1; done

uninstall: ## remove the installed files
	rm -f $(DESTDIR)$(PREFIX)/bin/chaos $(DESTDIR)$(PREFIX)/share/man/man1/chaos.1 \
		$(DESTDIR)$(PREFIX)/share/man/man5/chaos-experiment.5 \
		$(DESTDIR)$(PREFIX)/share/bash-completion/completions/chaos \
		$(DESTDIR)$(PREFIX)/share/zsh/site-functions/_chaos \
		$(DESTDIR)$(PREFIX)/share/fish/vendor_completions.d/chaos.fish
	rm -rf $(DESTDIR)$(PREFIX)/share/chaos $(DESTDIR)$(PREFIX)/share/doc/chaos

clean: ## remove all build output
	rm -rf $(O)

.PHONY: all help check-layers bpf-arch deps deps-test deps-demo deps-unit deps-fuzz deps-coverage deps-lint deps-bench deps-image deps-dist demo lint lint-c generate format vmlinux install uninstall clean FORCE
.DELETE_ON_ERROR:
FORCE:
