#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 3600
# background
#
# matrix.sh: runs the BPF tests and every fault on each kernel of the matrix (Debian's releases and backports) under
# qemu, several at a time. host.sh does the same on the host's kernel.
#
# An emulated kernel has a virtual clock, so its results do not depend on the load of the host: see run.
#
#   KERNELS="6.1 7.3" tests/vm/matrix.sh
. "$(dirname "$0")/../lib/tap.sh"
here=$tap_root/tests/vm
need_root

# The slowest come first.
: "${KERNELS:=6.12 7.3 6.18 6.1 5.10}"
# In the background a VM may have to wait a long time for other tests' work. The script's own timeout ends it.
limit=3500

work=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null; wait; rm -rf "$work"' EXIT
trap 'exit 1' INT TERM HUP

# start KERNEL: runs suite.sh in the background, with stdout in $work/KERNEL and stderr in $work/KERNEL.err.
start()
{
	local kernel=$1 env=()

	if [ "$kernel" = host ]; then
		# check-bpf has already run the crafted packet tests on the host.
		SHARED_HOST=1 "$here/suite.sh" "$here/inside.sh" "$here/faults.sh" >"$work/$kernel" 2>"$work/$kernel.err" &
	else
		# The coexistence tests take two minutes, so they run once, on a kernel with tcx, fq and fq_codel. The
		# clock test runs on the oldest and the newest kernel.
		case $kernel in
		6.12) env=(env WITH_COEXIST=1) ;;
		5.10 | 7.3) env=(env WITH_CLOCK=1) ;;
		esac
		"$here/run" -t $limit -l "$O/vm/$kernel.log" "$kernel" "${env[@]}" tests/vm/suite.sh \
			>"$work/$kernel" 2>"$work/$kernel.err" &
	fi
	kernel_of[$!]=$kernel
}

# result LINE: reports one TAP line, prefixed with the kernel and the program.
result()
{
	local text=${1#*ok } name

	text=${text#* - }
	name="$kernel: $program: ${text%%# SKIP*}"
	case $1 in
	*"# SKIP"*)
		# After SKIP, cmocka prints the test's name and TAP the reason.
		text=${text##*# SKIP }
		if [[ $1 == not* ]]; then
			skip "$kernel: $program: $text" "skipped by cmocka"
		else
			skip "${name% }" "$text"
		fi
		;;
	ok*) pass "$name" ;;
	*) fail "$name" ;;
	esac
}

# report STATUS: reports the results of a program, whose output is in $work/lines.
report()
{
	local line n=0 bad=0 planned=none

	while IFS= read -r line; do
		case $line in
		1..[0-9]*) planned=${line#1..} ;;
		"ok "* | "not ok "*)
			n=$((n + 1))
			[[ $line != not* || $line == *"# SKIP"* ]] || bad=1
			result "$line"
			;;
		"# flaky: "*) echo "$line" ;;
		"# "*) [[ $program != *.sh ]] || echo "$line" ;;
		esac
	done <"$work/lines"
	if [ "$planned" != "$n" ] || { [ "$1" -ne 0 ] && [ $bad -eq 0 ]; }; then
		bad=1
		fail "$kernel: $program" "$n results where $planned were planned, exit status $1"
	fi
	[ $bad -eq 0 ] || diag "$(tail -n 60 "$work/lines")"
}

# report_kernel KERNEL STATUS: reports the results of the suite on one kernel.
report_kernel()
{
	local kernel=$1 program='' took='' line warnings words

	if [ "$2" -eq 3 ]; then
		skip "$kernel" "$(tail -n 1 "$work/$kernel.err")"
		return
	fi
	while IFS= read -r line; do
		case $line in
		"== status "*)
			read -ra words <<<"$line"
			took+="$program ${words[3]} s, "
			report "${words[2]}"
			;;
		"== kernel" | "== end") ;;
		"== "*) program=${line##*/} && : >"$work/lines" ;;
		*) echo "$line" >>"$work/lines" ;;
		esac
	done <"$work/$kernel"
	warnings=$(sed '1,/^== kernel/d; /^== /d' "$work/$kernel")
	diag "$kernel: ${took%, }"
	# The host's kernel log also has messages from other workloads.
	[ "$kernel" = host ] || is "$kernel: the kernel log has no warnings" "" "$warnings"
	if [ "$2" -ne 0 ] || ! grep -q '^== end' "$work/$kernel"; then
		fail "$kernel: the suite runs to its end" "exit status $2: $(cat "$work/$kernel.err")"
	fi
}

declare -A kernel_of=()
# wait_for_one: waits for one kernel's suite.
wait_for_one()
{
	local ended status kernel

	wait -n -p ended "${!kernel_of[@]}"
	status=$?
	kernel=${kernel_of[$ended]}
	unset "kernel_of[$ended]"
	report_kernel "$kernel" $status
}

for kernel in $KERNELS; do
	[ ${#kernel_of[@]} -lt "${VM_AT_ONCE:=$(($(nproc) + 1))}" ] || wait_for_one
	start "$kernel"
done
while [ ${#kernel_of[@]} -gt 0 ]; do
	wait_for_one
done
finish
