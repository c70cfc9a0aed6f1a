#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 400
#
# readme_faults.sh: every `chaos inject` example on the namespaces a and b in README.md and chaos/docs/faults.md runs
# verbatim and hits packets. A run directory can be replayed on its own.
# shellcheck source=tests/safety/lib.sh
. "$(dirname "$0")/../safety/lib.sh"
private_host "$@"
need_chaos

# Create the namespaces with README's own commands.
while IFS= read -r line; do
	check "$line" bash -c "$line"
done < <(grep '^ip ' "$tap_root/README.md")
wait_until 60 can_ping a 192.0.2.2

ip netns exec a ping -n -q -i 0.02 192.0.2.2 >/dev/null 2>&1 &

# hits COMMAND: succeeds if it runs and matches a packet. On a busy host ping may not run during a short fault, so a longer
# one follows.
hits()
{
	local words=() times=(200ms 5s) time out

	eval "words=($1)"
	# An occurrence must not be longer than the interval, which is 4 s in the example.
	[[ $1 != *--every* ]] || words+=(--times 1) times=(200ms 3s)
	# In 200 ms ping sends too few packets for --nth.
	[[ $1 != *--nth* ]] || times=(1s 5s)
	for time in "${times[@]}"; do
		[ "$time" = "${times[0]}" ] || flaky "$1: repeated for $time"
		out=$("$CHAOS" "${words[@]:1}" --for "$time" --allow-idle --json) || break
		# There is no matching traffic here for TCP faults, ports, DNS queries, HTTP requests or TLS.
		[[ $1 =~ reset|--port|--http|--sni|dns ]] || jq -ne 'input | map(.matched) | add > 0' <<<"$out" || continue
		return 0
	done
	echo "$out"
	return 1
}

n=0
# shellcheck disable=SC2016
while IFS= read -r line; do
	n=$((n + 1))
	# The directory of netem's distribution tables depends on the architecture and the release.
	table=${line#*--table }
	if [ "$table" != "$line" ] && [ ! -e "${table%% *}" ]; then
		skip "$line" "no such table here"
		continue
	fi
	check "$line" hits "$line"
done < <(grep -hoE '`chaos inject [^`]*`|^chaos inject .*' "$tap_root/README.md" "$tap_root/chaos/docs/faults.md" | tr -d '`' | grep -E 'netns:[ab]')
check "the documents contain such examples" test $n -ge 24

# A run directory is all that a replay needs, also where the delay's distribution is in a file.
mkdir -p "$work/x/tables"
seq -8192 512 8192 >"$work/x/tables/flat.dist"
cat >"$work/x/e.yaml" <<'EOF'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: table}
spec:
  duration: 300ms
  endpoints: {a: {netns: a}, b: {netns: b}}
  faults: [{at: 0s, from: a, to: b, delay: {latency: 5ms, jitter: 1ms, table: tables/flat.dist}}]
EOF
# completes FILE DIRECTORY: the verdict does not matter, because it is unknown if ping did not run in time.
completes()
{
	"$CHAOS" run "$1" --out "$2"
	[ $? -le 1 ] && jq -e '.status == "complete" and .faults[0].armed_at_s != null' "$2/summary.json"
}
check "a run with a distribution file" completes "$work/x/e.yaml" "$work/run1"
mv "$work/x" "$work/moved"
check "its run directory can be replayed on its own" completes "$work/run1/experiment.yaml" "$work/run2"
sed 's|tables/flat|../flat|' "$work/moved/e.yaml" >"$work/moved/tables/e.yaml"
mv "$work/moved/tables/flat.dist" "$work/moved"
check "a run whose file is in a parent directory" completes "$work/moved/tables/e.yaml" "$work/run3"
rm -r "$work/moved"
check "can be replayed too" completes "$work/run3/experiment.yaml" "$work/run4"
finish
