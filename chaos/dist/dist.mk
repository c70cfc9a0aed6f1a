# SPDX-License-Identifier: GPL-2.0-only
#
# `make dist`; see README.md in this directory. The results go to $(O)/dist, and everything else to $(O)/dist-build.

DIST_ARCHES ?= amd64 arm64
DIST_CACHE  ?= $(if $(filter 0,$(shell id -u)),/var/cache,$(or $(XDG_CACHE_HOME),$(HOME)/.cache))/chaos-dist
DIST_CFLAGS ?= -O2
# Every file in the archives has the time of the last commit.
SOURCE_DATE_EPOCH ?= $(or $(shell [ -e .git ] && git log -1 --format=%ct),$(shell stat -c %Y Makefile))
DIST_ENV     = CHAOS_DIST_CACHE=$(DIST_CACHE) JOBS=$(JOBS) VERSION=$(VERSION) COMMIT=$(COMMIT) \
	       SOURCE_DATE_EPOCH=$(SOURCE_DATE_EPOCH) O=$(abspath $(O))

dist: deps-dist ## build what a release ships into .output/dist: binaries, packages, image, chart, SBOM
	+$(Q)$(REMAKE) $(DIST_ARCHES:%=dist-binary-%) dist-files
	$(Q)$(DIST_ENV) chaos/dist/package $(DIST_ARCHES)

# The man pages are written by a chaos that runs on this host.
dist-files: dist-binary-amd64
	$(Q)rm -rf $(O)/dist-build/files
	+$(Q)$(call dist_make,amd64) install DESTDIR=$(abspath $(O))/dist-build/files PREFIX=/usr >/dev/null

dist-binary-%: FORCE
	$(Q)$(DIST_ENV) chaos/dist/libraries $*
	+$(Q)$(call dist_make,$*) $(O)/dist-build/$*/chaos

# The ordinary build, with another compiler and static libraries.
dist_make = PKG_CONFIG_LIBDIR=$(DIST_CACHE)/$(1)/lib/pkgconfig MIN_GCC=15 MIN_GLIBC=2.28 $(MAKE) O=$(O)/dist-build/$(1) \
	ARCH=$(1:amd64=x86_64) DIST_PREFIX=$(DIST_CACHE)/$(1) CC='$(DIST_CC_WRAPPER) $(DIST_CACHE)/$(1)/bin/cc' SANITIZE= \
	CLIENT_PKGS= OMIT_SRCS=user/lib/curl.c LDFLAGS='$(DIST_LDFLAGS)' \
	CFLAGS='$(DIST_CFLAGS) -pipe $(DIST_HARDEN) -Werror=implicit-function-declaration -Ichaos/dist/include -include glibc.h'
DIST_HARDEN  := -fPIE -fstack-protector-strong -fstack-clash-protection -D_FORTIFY_SOURCE=2
DIST_LDFLAGS := -pie -s -static-libgcc -Wl,--gc-sections,--as-needed,--build-id,-z,relro,-z,now \
		-Wl,--wrap=curl_easy_init,--wrap=curl_easy_reset,--wrap=mbedtls_pk_parse_key

ifdef DIST_PREFIX
DIST_OBJS := $(O)/curl.o $(O)/glibc.o
LIBS	  := $(DIST_OBJS) $(shell $(PKG_CONFIG) --static --libs $(PKGS) 2>/dev/null) -lm -ldl -lrt

$(DIST_OBJS): $(O)/%.o: chaos/dist/%.c
	$(call msg,CC,$@)
	$(Q)$(CC) $(ALL_CFLAGS) -c $< -o $@

$(DIST_OBJS): | $(O)/libraries
$(O)/chaos: $(DIST_OBJS) $(DIST_PREFIX)/stamp
endif

check-dist: deps-test ## build what is shipped, and test it on Debian 11 to sid and on arm64 (as root)
	$(Q).ci/install dist-test
	+$(Q)$(MAKE) dist
	$(Q)$(DIST_ENV) $(TEST_RUN) $(sort $(wildcard tests/dist/test_*.sh))

.PHONY: dist dist-files check-dist
