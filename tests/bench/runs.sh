# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
#
# runs.sh: part of tests/bench/run. Measures the memory of one and of 64 concurrent `chaos inject` runs: their private memory,
# and their BPF maps and programs in the kernel. Also measures the overhead of recording.
# shellcheck disable=SC2154 # run and work are set by that script

pids=() # of the active runs

# inject_many N FAULT...: start N runs with this fault, and store their PIDs in pids[]. A device accepts 63 tcx
# programs per direction.
inject_many()
{
	local i

	pids=()
	for ((i = 0; i < $1; i++)); do
		"$O/chaos" inject "${@:2}" --from "netns:$run-r$((i % 2))-a" --to "netns:$run-r$((i % 2))-b" --allow-idle >"$work/inject.$i" 2>&1 &
		pids+=($!)
	done
	for ((i = 0; i < $1; i++)); do
		until grep -qs armed "$work/inject.$i"; do
			kill -0 "${pids[i]}" 2>/dev/null || die "chaos inject: $(cat "$work/inject.$i")"
			sleep 0.2
		done
	done
}

# Print the anonymous memory of these processes in MiB. Mapped files do not count.
private_memory()
{
	local files=("${pids[@]/#//proc/}")

	awk '/^Anonymous/ { sum += $2 } END { printf "%.2f", sum / 1024 }' "${files[@]/%//smaps_rollup}"
}

# Print the memory of their maps and programs in MiB, counting shared ones once.
kernel_memory()
{
	local pid

	for pid in "${pids[@]}"; do
		awk 'FNR == 1 { size = 0 } /^memlock:/ { size = $2 } /^(map|prog)_id:/ && size { print $1 $2, size; size = 0 }' \
			"/proc/$pid/fdinfo/"* 2>/dev/null
	done | awk '!seen[$1]++ { sum += $2 } END { printf "%.2f", sum / 1048576 }'
}

# runs_row ROW FAULT...: measure one run, then 64.
runs_row()
{
	local n own kernel

	for n in ${RUNS:-1 64}; do
		inject_many "$n" "${@:2}"
		own=$(private_memory) kernel=$(kernel_memory)
		awk -v row="$1, $n" -v own="$own" -v kernel="$kernel" 'BEGIN { OFS = "\t"
			print "runs", row ": processes", 1, own
			print "runs", row ": in the kernel", 1, kernel
			print "runs", row ": both", 1, own + kernel }'
		kill "${pids[@]}"
		wait "${pids[@]}"
		pids=()
	done
}

runs()
{
	# shellcheck disable=SC2016 # Markdown
	printf '#group\truns\tMemory of N concurrent `chaos inject` runs\tMiB\t-\t-\n'
	wire r0
	wire r1
	runs_row partition partition
	runs_row delay delay 20ms
	target 'Memory of chaos inject partition' runs 'partition, 1: processes' - '<= 1.5' value
	target 'The same, 64 at once, with maps and programs' runs 'partition, 64: both' - '<= 200' value
	target 'The same, with delays' runs 'delay, 64: both' - '<= 200' value
}

recording()
{
	printf '#group\trecord-cpu\t100,000 packets a second are recorded: CPU time of chaos\t%%\t-\t-\n'
	printf '#group\trecord-missing\tThe same: packets that are not in the record\tpackets\t-\t-\n'
	"$root/tests/bench/recorder" 100000 10 >"$work/recorder" || die "recorder"
	awk 'BEGIN { OFS = "\t" }
		/^packets sent/ { sent = $3 + 0; rate = $4 }
		/^in the record/ { missing = sent - $4 }
		/^CPU/ { cpu = $2 }
		END {
			if (rate < 90000) {
				print "#note", "Not measured: recording. This busy machine sent only " rate " packets a second."
				exit
			}
			print "record-cpu", "chaos", 1, cpu
			print "record-missing", "chaos", 1, missing
		}' "$work/recorder"
	target 'Record 100,000 packets/s, CPU usage of one core' record-cpu chaos - '<= 3' value
	target 'The same: missing in the record' record-missing chaos - '<= 0' value
}
