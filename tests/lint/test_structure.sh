#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# cpus: 1
# quiet
#
# test_structure.sh: the conventions of user/README.md that a tool can check. Each check expects an empty list of
# offenders.
. "$(dirname "$0")/../lib/tap.sh"
cd "$tap_root" || exit

structure()
{
	python3 tests/lint/structure.py "$@" 2>&1 || echo "structure.py failed"
}

is "no call cycle spans more than three files" "" "$(structure cycles "$O")"
is "the diagram in user/README.md shows the modules of the Makefile, in their order" "" "$(structure diagram)"
is "a module includes only the modules in its DEPS" "" "$(structure includes)"
is "no two structs have the same tag" "" "$(structure tags)"
is "no message is split across string literals" "" "$(structure literals)"
is "links and paths in documents exist" "" "$(structure links)"
is "there is no internal header" "" "$(find user -name '*internal.h')"
is "only one file creates processes" "" \
	"$(grep -rlE '= (v?fork\(\)|syscall\(SYS_clone)' user | grep -v '^user/lib/os/process\.c$')"
is "errors are returned at once, not chained" "" \
	"$(grep -rnE '\b(r|e|rc) = \1 \?|\br \? r :|(\br =|status =|return) \w+\(.*(err|why)\) \?: \w+\(' user --include='*.[ch]')"
is "nor skipped past" "" "$(grep -rnE -A1 'if \(!r\)$' user --include='*.c' | grep -E '\sr = ')"
finish
