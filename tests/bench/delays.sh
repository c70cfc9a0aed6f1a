# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
#
# delays.sh: part of tests/bench/run. Measures the accuracy of delays.
# shellcheck disable=SC2154 # root and has_netem are set by that script

# 250 links at once, with the delay line that this kernel supports.
links()
{
	printf '#group\tlinks-lost\t250 links delayed by 20 ms, 100 Mbit/s in total: packets lost\tpackets\t-\t-\n'
	printf '#group\tlinks-p50\tThe same: later than 20 ms, median\tms\t-\t-\n'
	printf '#group\tlinks-p99\tThe same, p99\tms\t-\t-\n'
	"$root/tests/bench/lines" || die "lines"
	target '250 delayed links, 100 Mbit/s: lost' links-lost chaos netem '<= 0' value
	target 'The same: excess delay, median' links-p50 chaos 'no fault' '<= 0.1' value
}

# Compare with netem in one boot of a VM whose kernel has it. Without KVM, the VM is emulated and its clock counts instructions.
delay()
{
	local kernel=6.12 status

	printf '#group\tdelay-p50\tLinux %s in qemu, a delay of 20 ms: median\tms\t-\tnetem\n' "$kernel"
	printf '#group\tdelay-p99\tThe same, p99\tms\t-\tnetem\n'
	# shellcheck disable=SC2016
	"$root/tests/vm/run" -t 600 "$kernel" bash -c 'for i in 1 2 3; do FAULTS="delay 20 ms" tests/vm/netem.sh; done' \
		>"$tools/delay.jsonl" 2>"$work/delay.log"
	status=$?
	if [ $status -eq 3 ]; then
		note "Not measured: a delay against netem. No VM can be started here: $(tail -n 1 "$work/delay.log")"
	elif [ $status -ne 0 ]; then
		die "delay: $(tail -n 3 "$work/delay.log")"
	fi
	jq -rs '.[] | select(.udp) | .by as $by | .udp.delay_us | ["delay-p50", $by, .p50 / 1000], ["delay-p99", $by, .p99 / 1000] | @tsv' \
		"$tools/delay.jsonl" | awk 'BEGIN { FS = OFS = "\t" } { print $1, $2, ++round[$1, $2], $3 }'
	target 'A delay of 20 ms, p99' delay-p99 chaos netem '<= 1.001' ratio
}
