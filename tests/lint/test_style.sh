#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 3600
# background
#
# test_style.sh: clang-format, shellcheck and mandoc find nothing.
. "$(dirname "$0")/../lib/tap.sh"
cd "$tap_root" || exit

mapfile -t sources < <(find bpf user tests -name '*.[ch]')
check "C is formatted (make format)" clang-format --dry-run -Werror "${sources[@]}"

mapfile -t scripts < <(grep -rlE '^#!.*(bash|/sh)|^# shellcheck shell' .ci chaos user tests vmlinux)
check "shellcheck finds nothing" shellcheck -x "${scripts[@]}"

for page in "$O"/*.[1-8]; do
	check "mandoc accepts ${page##*/}" mandoc -Tlint -Wwarning "$page"
done
finish
