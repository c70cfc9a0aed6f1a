#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 600
#
# cli.sh: correct and incorrect use of the command line, on two named namespaces. It runs on a private host because
# `chaos clear` stops every run that it finds.
# shellcheck source=../safety/lib.sh disable=SC2016
. "$(dirname "$0")/../safety/lib.sh"
private_host "$@"

a=cli$$a b=cli$$b
tmp=$work

ip netns add $a
ip netns add $b
ip -n "$a" link add eth0 type veth peer name eth0 netns $b
for ns in $a $b; do
	ip -n "$ns" link set lo up
	ip netns exec "$ns" sysctl -qw net.ipv6.conf.all.accept_dad=0 net.ipv6.conf.default.accept_dad=0
	ip -n "$ns" link set eth0 up
done
ip -n "$a" addr add 192.0.2.1/24 dev eth0
ip -n "$b" addr add 192.0.2.2/24 dev eth0
ip -n "$a" addr add 2001:db8::1/64 dev eth0 nodad
ip -n "$b" addr add 2001:db8::2/64 dev eth0 nodad

ping_b()
{
	ip netns exec "$a" ping -q -n -c 1 -i 0.2 -w 10 192.0.2.2
}

# Lists the state directories.
states()
{
	find /run/chaos -mindepth 1 -maxdepth 1 -name 'inject-*' -o -name 'same-*' 2>/dev/null
}

is_blocked()
{
	! ip netns exec "$a" ping -q -n -c 3 -i 0.02 -W 0.3 "${1:-192.0.2.2}"
}

# status_shows PATTERN
status_shows()
{
	"$CHAOS" status | grep "$1"
}

# usage_error NAME ERE ARGUMENT...: expects exit status 2 and a matching message.
usage_error()
{
	local name=$1 ere=$2 out

	shift 2
	out=$("$CHAOS" "$@" 2>&1 </dev/null)
	is "$name: exit status 2" 2 $?
	like "$name: the message" "$ere" "$out"
}

experiment()
{
	cat >"$tmp/x.yaml"
	echo "$tmp/x.yaml"
}

check "packets pass before" ping_b
check "also over IPv6" wait_until 60 eval '! is_blocked 2001:db8::2'

# --- inject ---------------------------------------------------------------------------------------

start_inject()
{
	"$CHAOS" inject "$@" >"$tmp/out" 2>"$tmp/err" &
	inject=$!
}

start_inject partition --from netns:"$a" --to netns:"$b" --for 300s
check "a partition blocks IPv4" wait_until 60 is_blocked
check "and IPv6" is_blocked 2001:db8::2
check "status shows it" wait_until 60 status_shows ACTIVE
check "status --json is JSON" jq -en 'input | any(.[]; .status.faults[0].active)' <("$CHAOS" status --json)
check "stop ends it" "$CHAOS" stop "$(basename "$(states)")"
wait $inject
is "a stopped inject with --for exits as interrupted" 130 $?
check "and the network is back" ping_b
is "no state is left" "" "$(states)"

# Crashed runs leave a directory with info.json behind.
for run in b:3 c:1 a:2; do
	(umask 077 && mkdir -p "/run/chaos/${run%:*}")
	echo "{\"started_realtime_ns\": ${run#*:}}" >"/run/chaos/${run%:*}/info.json"
done
is "status sorts runs by start time" "c a b" "$("$CHAOS" status | awk '{ printf "%s%s", sep, $1; sep = " " }')"
check "clear removes their state" "$CHAOS" clear
is "no state directory is left" "" "$(ls -d /run/chaos/{a,b,c} 2>/dev/null)"

start_inject partition --isolate netns:"$a" --out "$tmp/endless"
check "--isolate partitions" wait_until 60 is_blocked
kill -INT $inject
wait $inject
is "Ctrl-C is the normal end of an inject without --for" 0 $?
is "its record is complete" complete "$(jq -r .status "$tmp/endless/summary.json")"
check "and the network is back" ping_b

start_inject partition --from netns:"$a" --to netns:"$b" --direction to --proto icmp --for 300s
check "one direction, one protocol: ping is blocked" wait_until 60 is_blocked
kill -INT $inject
wait $inject
like "the hits are reported" "[0-9]+ matched, [0-9]+ dropped" "$(cat "$tmp/out")"

out=$("$CHAOS" inject loss 100% --from netns:"$a" --to netns:"$b" --for 300ms --allow-idle --json)
is "loss for 300 ms ends by itself with 0" 0 $?
check "--json is JSON" jq -en 'input | .[0].name == "loss"' <<<"$out"
check "and the network is back" ping_b

start_inject partition --isolate netns:"$a"
check "isolate again" wait_until 60 eval 'status_shows ACTIVE && is_blocked'
kill -STOP $inject
check "a stopped controller's lease expires" wait_until 60 ping_b
# A run does not respond while it writes its report. Its faults have ended, so it must not be killed.
sed -i 's/"phase":"[a-z]*"/"phase":"report"/' "$(states)/live.json"
like "status shows a run that writes its report" "  writing its report  " "$("$CHAOS" status)"
like "clear leaves it alone" "writing its report" "$("$CHAOS" clear)"
check "it is alive" kill -0 $inject
check "clear --force kills it" "$CHAOS" clear --force
wait $inject 2>/dev/null
is "clear --force kills it: by SIGKILL" 137 $?
is "nothing is left of it" "" "$(states)"

start_inject partition --isolate netns:"$a" --for 300s --attach clsact
check "a partition with clsact is active" wait_until 60 is_blocked
kill -KILL $inject
wait $inject 2>/dev/null
check "its faults end when it is killed" wait_until 60 ping_b
like "status reports the crash" "crashed; its faults have ended" \
	"$("$CHAOS" status)"
one=$(states | grep inject | tail -1)
for i in {1..7}; do
	cp -r "$one" "${one%-*}-${i}00000"
done
like "a long list of crashed runs is truncated" '[0-9]+ more runs have crashed$' "$("$CHAOS" status)"
check "clear --crashed ends them" "$CHAOS" clear --crashed

mkdir -p /run/chaos
chmod 777 /run/chaos
for verb in status stop clear; do
	out=$("$CHAOS" $verb 2>&1)
	is "$verb where runs cannot be listed: exit status 3" 3 $?
	like "$verb reports the error" "cannot read /run/chaos" "$out"
done
chmod 700 /run/chaos

# --- the SSH session survives ---------------------------------------------------------------------

# The caller is in $b, logged in from $a, port 20000 to 22.
ip netns exec "$b" socat TCP-LISTEN:2222,fork,reuseaddr EXEC:cat >/dev/null 2>&1 &
mkfifo "$tmp/in"
exec {in}<>"$tmp/in" # so that neither end waits for the other
ip netns exec "$a" socat -u "PIPE:$tmp/in" TCP:192.0.2.2:2222,sourceport=20000,retry=1200,interval=0.05 >/dev/null 2>&1 &
session=$!
wait_until 60 sh -c "ip netns exec $b ss -Htn state established sport = :2222 | grep -q 20000"
SSH_CONNECTION="192.0.2.1 20000 192.0.2.2 2222" ip netns exec "$b" "$CHAOS" inject partition --isolate netns:"$b" --allow-host --for 300s >"$tmp/out" 2>&1 &
inject=$!
check "the caller's own namespace can be isolated with --allow-host" wait_until 60 is_blocked
echo hello >&"$in"
received()
{
	ip netns exec "$b" ss -Htin state established sport = :2222 | grep -q "bytes_received:6"
}
check "but its SSH session survives" wait_until 60 received
kill -INT $inject
wait $inject
# Its last packets must not hit a later fault that expects none.
kill_own TERM $session
wait_until 60 sh -c "! ip netns exec $a ss -Htn exclude time-wait | grep -q ."

# --- usage errors -----------------------------------------------------------------------------------

usage_error "an invalid listen address" '--listen: `foo`: expected ADDRESS:PORT' agent --node n --kubeconfig /dev/null --listen foo
usage_error "no command" "Usage" 
usage_error "unknown command" 'unknown command `rnu`; did you mean `run`' rnu
usage_error "unknown option" 'unknown option `--jsn`' --jsn status
usage_error "unknown fault" 'unknown fault `partion`; did you mean `partition`' inject partion --from netns:"$a"
usage_error "no target" "missing target" inject partition
usage_error "unknown selector" 'did you mean .netns:' inject partition --from netnss:$a --to netns:"$b"
usage_error "no such namespace" "no.*namespace" inject partition --from netns:nosuch$$ --to netns:"$b"
usage_error "probability above 100 %" "chaos: loss: .101%. is out of range" inject loss 101% --from netns:"$a" --to netns:"$b"
usage_error "an error names its flag" "chaos: --jitter: .20. is not a valid duration" inject delay 100ms --jitter 20 --from netns:"$a"
usage_error "several errors" "chaos: --queue: .fast. is not a valid queue" inject delay 1 rate 1mbit --queue fast --from netns:"$a"
usage_error "an error of the resolver names its flag" "chaos: --to: no network namespace" inject delay 1s --from netns:"$a" --to netns:nosuch$$
usage_error "no such device" "chaos: --from: no interface .nosuch. in $a" inject mtu 1400 --from interface:"$a"/nosuch
usage_error "a flag of another fault" "jitter applies only to .*delay" inject loss 1% --jitter 5ms --from netns:"$a"
usage_error "reorder without delay" "overtake the delayed" inject reorder 25% --from netns:"$a"
usage_error "jitter above the latency with --order keep" "the delay cannot be negative" inject delay 1ms 2ms --order keep --from netns:"$a"
usage_error "a delay above the maximum" "more than 1m" inject delay 1s 20s --from netns:"$a"
usage_error "a rate of 0" "out of range" inject rate 0bit --from netns:"$a"
usage_error "a fault combined with a partition" "chaos: ttl: .ttl. cannot be combined with .partition." inject partition ttl 3 --from netns:"$a" --to netns:"$b"
usage_error "reset and reject" "only one response" inject reset reject --proto tcp --from netns:"$a"
usage_error "a ramp with nothing to change" "chaos: --ramp: .*changes" inject loss 1% --ramp 5s --from netns:"$a"
usage_error "time without a unit" "not a valid duration" inject delay 30 --from netns:"$a"
usage_error "a zero duration" "--for takes a time above 0" inject partition --isolate netns:"$a" --for 0
usage_error "a name without its kind" "did you mean .netns:$a" inject partition --isolate "$a"
usage_error "a selector instead of a fault" "put --from or --to before it" inject partition netns:"$a"
usage_error "isolating the caller" "allow-host" inject partition --isolate netns:$$ --for 1s
usage_error "neither side is local" "is on this host" inject partition --from cidr:198.51.100.0/24 --to cidr:203.0.113.0/24 --for 1s
usage_error "no such file" "nosuch.yaml" run "$tmp/nosuch.yaml"
usage_error "check of no such file" "nosuch.yaml" check "$tmp/nosuch.yaml"
usage_error "not a run directory" "events.jsonl" report "$tmp"
usage_error "a seed out of range" "0 to 2.63-1" inject loss 1% --from netns:"$a" --seed 9223372036854775808
usage_error "stop of an unknown run" "no active run" stop nosuch

file=$(experiment <<EOF
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: wrong}
spec:
  duration: 5s
  endpoints:
    a: {netns: $a}
    b: {netns: $b}
  faults:
    - {name: cut, att: 1s, for: 1s, partition: {halves: [[a], [b]]}}
EOF
)
usage_error "unknown key" 'x.yaml:10:19: .*`att`.*`at`' run "$file" --out "$tmp/run"
is "and no run directory is created" "" "$(ls -d "$tmp/run" 2>/dev/null)"

file=$(experiment <<EOF
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: same}
spec:
  duration: 5s
  endpoints:
    a: {netns: $a}
    b: {cidr: 192.0.2.1/32}
  faults:
    - {name: cut, at: 1s, for: 1s, partition: {halves: [[a], [b]]}}
EOF
)
usage_error "an address in two endpoints" '192.0.2.1' run "$file" --out "$tmp/run"
is "and no run directory is left" "" "$(ls -d "$tmp/run" 2>/dev/null)"
is "nor state" "" "$(states)"

# --- a run on existing namespaces, without a lab ----------------------------------------------------

file=$(experiment <<EOF
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: short}
spec:
  seed: 7
  duration: 4s
  endpoints:
    a: {netns: $a}
    b: {netns: $b}
  faults:
    - {name: cut, at: 500ms, for: 3s, partition: {halves: [[a], [b]]}}
  expect: ["faults[cut].hits.dropped > 0"]
EOF
)
check "check is a dry run" "$CHAOS" check "$file"
check "check prints long times without an exponent" grep -q 'when: 10001.5-10004.5 s' \
	<("$CHAOS" check <(sed 's/duration: 4s/duration: 3h/; s/at: 500ms/at: 10001500ms/' "$file"))
check "and no end time for an open-ended run" grep -q 'when: until stopped' \
	<("$CHAOS" check <(sed 's/duration: 4s/duration: until-stopped/; s/at: 500ms, for: 3s/at: 0s/' "$file"))
like "check names the device" "eth0" "$("$CHAOS" check "$file")"
like "check describes the fault" "cut: partition: splits a . b" "$("$CHAOS" check "$file")"
check "check --json is JSON" jq -en 'input | .[0].faults[0].edges | length == 2' <("$CHAOS" check --json "$file")
ip netns exec "$a" ping -q -n -i 0.05 -w 300 192.0.2.2 >/dev/null 2>&1 &
pinger=$!
out=$("$CHAOS" run "$file" --out "$tmp/run" 2>&1)
is "the run meets its expectation" 0 $?
like "plain output reports when the fault is armed" "cut: armed" "$out"
for f in experiment.yaml events.jsonl series.csv summary.json report.html junit.xml chaos.log; do
	check "run directory has $f" test -s "$tmp/run/$f"
done
check "hits are in the summary" jq -e '.faults[0].hits.dropped > 0 and .verdict == "pass"' "$tmp/run/summary.json"
check "armed within 50 ms of its time" jq -e '.faults[0].armed_at_s | . >= 0.5 and . < 0.55' "$tmp/run/summary.json"
usage_error "a run directory that exists" "exists" run "$file" --out "$tmp/run"
is "numbers are printed in their shortest form" "" "$(grep -E '\.[0-9]*(0{7}|9{7})[0-9]+,?$' "$tmp/run/summary.json")"
cp "$tmp/run/summary.json" "$tmp/before.json"
check "report renders it again" "$CHAOS" report "$tmp/run"
check "to the same summary" cmp "$tmp/before.json" "$tmp/run/summary.json"
check "the recorded experiment parses again" "$CHAOS" check "$tmp/run/experiment.yaml"

kill_own TERM $pinger
sed -i 's/duration: 4s/duration: 700ms/; s/for: 3s/for: 100ms/' "$file"
out=$("$CHAOS" run "$file" --out "$tmp/run2" 2>&1)
is "no packet, no verdict: exit status 1" 1 $?
check "the expectation is unknown, or failed on 0 drops" jq -e '.verdict != "pass"' "$tmp/run2/summary.json"

mkdir "$tmp/beside"
concurrent_runs()
{
	local p q

	(cd "$tmp/beside" && exec "$CHAOS" -q run "$file") &
	p=$!
	(cd "$tmp/beside" && exec "$CHAOS" -q run "$file") &
	q=$!
	wait $p
	is "two concurrent runs with one name: the first exits with its verdict" 1 $?
	wait $q
	is "so does the second" 1 $?
	is "each has its own directory and id" 2 \
		"$(jq -r .run_id "$tmp"/beside/chaos-runs/short-*/summary.json | sort -u | wc -l)"
}
concurrent_runs

file2=$tmp/guard.yaml
sed 's/duration: 700ms/duration: 120s/; s/for: 100ms/for: 119s/; /expect/d' "$file" >"$file2"
echo '  guard: [{when: "faults[cut].hits.dropped > 2", then: abort}]' >>"$file2"
ip netns exec "$a" ping -q -n -i 0.05 -w 300 192.0.2.2 >/dev/null 2>&1 &
pinger=$!
"$CHAOS" run "$file2" --out "$tmp/guard" >/dev/null 2>&1
is "a guard ends a run: exit status 3" 3 $?
check "while the fault is active, based on its counters so far" jq -e \
	'.status == "aborted" and .duration_s < 100 and .faults[0].hits.dropped > 2' "$tmp/guard/summary.json"
check "and the network is back" ping_b
kill_own TERM $pinger

# --- write errors -----------------------------------------------------------------------------------

mkdir "$tmp/small"
mount -t tmpfs -o size=64k chaos-small "$tmp/small"
out=$("$CHAOS" run "$file" --out "$tmp/small/run" 2>"$tmp/err")
is "a disk with space for the record but not the report: exit status 3" 3 $?
like "the missing file is reported" "report.html: cannot be written: No space left" "$(cat "$tmp/err")"
like "the verdict is still printed" "Verdict: " "$out"
is "and no report path is printed" 0 "$(grep -c '^Report:' <<<"$out")"
mount -o remount,ro chaos-small "$tmp/small"
out=$("$CHAOS" report --json "$tmp/small/run" 2>"$tmp/err")
is "report in a read-only directory: exit status 3" 3 $?
check "it prints what it read" jq -en 'input | .name == "short"' <<<"$out"
umount "$tmp/small"
"$CHAOS" check "$file" >/dev/full 2>"$tmp/err"
is "a write error on standard output is a failure" 3 $?
like "and is reported" "standard output: No space left" "$(cat "$tmp/err")"
"$CHAOS" inject loss 1% --from netns:"$a" --to netns:"$b" --for 300s >&- 2>&- &
inject=$!
check "it runs with stdout and stderr closed" wait_until 60 status_shows ACTIVE
is "and does not reuse their descriptors for its own files" "/dev/null /dev/null" \
	"$(readlink /proc/$inject/fd/1 /proc/$inject/fd/2 | paste -sd' ')"
kill -INT $inject
wait $inject

# --- a lab: nodes isolated together, a fault on one device of a node --------------------------------

file=$(experiment <<'EOF'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: together}
spec:
  duration: 4s
  lab:
    nodes:
      n1: {run: ["ping -q -i 0.1 ${n2.ip}"]}
      n2: {run: ["ping -q -i 0.1 ${n3.ip}"]}
      n3: {run: ["ping -q -i 0.1 ${n1.ip}", "ping -q -i 0.1 ${n4.ip}"]}
      n4: {}
  endpoints:
    e3: {interface: eth0, netns: n3}
  faults:
    - {name: cut, at: 0s, for: 4s, partition: {isolate: [n1, n2]}}
    - {name: lossy, at: 0s, for: 4s, from: e3, to: n4, loss: {probability: 100%}}
  guard: [{when: "faults[cut].hits.dropped > 1000000", then: abort}]
EOF
)
sed 's/faults\[cut\]/faults[cuts]/' "$file" >"$tmp/nosuch.yaml"
sed 's/when: "[^"]*"/when: "writes.lost > 1000"/' "$tmp/nosuch.yaml" >"$tmp/late.yaml"
echo '  observe: {workloads: [{name: set, system: redis, check: set, endpoints: [n1], clients: 1, rate: 1/s}]}' >>"$tmp/late.yaml"
like "a guard on a value that needs the final reads" ':17:19: warning: .* from the final reads: the guard never triggers' \
	"$("$CHAOS" check "$tmp/late.yaml" 2>&1)"
sed -i 's/writes.lost/checks[set].lost/; s/check: set/check: queue/' "$tmp/late.yaml"
like "a guard on the lost messages of a queue" ':17:19: warning: .* the guard never triggers' \
	"$("$CHAOS" check "$tmp/late.yaml" 2>&1)"
sed 's/when: "[^"]*"/when: "invariants[paid].violations > 0"/' "$tmp/nosuch.yaml" >"$tmp/late.yaml"
echo '  invariants: [{name: paid, command: "true"}]' >>"$tmp/late.yaml"
like "a guard on an invariant that is evaluated at the end" ':17:19: warning: invariant .paid. .* the guard never triggers' \
	"$("$CHAOS" check "$tmp/late.yaml" 2>&1)"
sed 's/^  faults:$/&\n    - {name: all, at: 0s, to: n1, loss: 1}/' "$file" >"$tmp/late.yaml"
like "a probability without a unit" ': warning: .* 1 is 100%' "$("$CHAOS" check "$tmp/late.yaml" 2>&1)"
sed 's/when: "[^"]*"/when: "faults[cut].dropped > 5"/' "$file" >"$tmp/late.yaml"
like "a guard on the counter of an edge" ':17:19: warning: .*hits.dropped' "$("$CHAOS" check "$tmp/late.yaml" 2>&1)"
usage_error "a guard on an unknown fault" ':17:26: no fault `cuts`; did you mean `cut`?' check "$tmp/nosuch.yaml"
check "a run with a lab" eval '"$CHAOS" run -q "$file" --out "$tmp/together" >"$tmp/quiet" 2>&1'
is "with -q it prints nothing" "" "$(cat "$tmp/quiet")"
edge()
{
	jq -e --arg f "$1" --arg a "$2" --arg b "$3" 'any(.faults[] | select(.name == $f) | .edges[];
		.from == $a and .to == $b and .dropped > 0)' "$tmp/together/summary.json"
}
check "isolated together: partitioned from the others" edge cut n2 n3
check "in both directions" edge cut n3 n1
is "but not from each other" false "$(edge cut n1 n2)"
check "a fault on one device of a lab node" edge lossy n3 n4

sed 's/{run: \["ping -q -i 0.1 ${n2.ip}"\]}/{sh: true, run: ["echo one; echo two; sleep 600"], ready: {tcp: 1, within: 4s}}/' \
	"$file" >"$tmp/late.yaml"
out=$("$CHAOS" run "$tmp/late.yaml" --out "$tmp/late" 2>&1)
status=$?
is "a node that is not ready: exit status 3" 3 "$status"
like "with the last lines of its log" "see .*/late/nodes/n1/sh.log:.*chaos:   one.*chaos:   two" "$(tr '\n' ' ' <<<"$out")"
check "the recorded reason is one line" jq -es '.[-1] | .type == "end" and (.reason | test("^n1: not ready within [0-9]+m?s: .*sh.log$"))' "$tmp/late/events.jsonl"

# The run responds to commands while the lab starts.
sed -i 's/tcp: 1, within: [0-9ms]*/command: "test -e go", within: 300s/' "$tmp/late.yaml"
"$CHAOS" run "$tmp/late.yaml" --out "$tmp/early" >"$tmp/out" 2>&1 &
run=$!
check "status shows a run that starts its lab" wait_until 60 status_shows 'together.*  lab  '
check "stop ends it" "$CHAOS" stop
wait $run
status=$?
if [ -n "${TSAN_OPTIONS-}" ]; then
	skip "a lab that was stopped: interrupted" "ThreadSanitizer cannot start threads in a child of a multi-threaded process"
else
	is "a lab that was stopped: interrupted" 130 "$status"
fi

# A run is not killed while it writes its report. This one blocks there: the report cannot be written, and the error
# goes to a full pipe.
mkfifo "$tmp/full"
exec {full}<>"$tmp/full"
dd if=/dev/zero of="$tmp/full" bs=4k oflag=nonblock 2>/dev/null
"$CHAOS" run "$tmp/late.yaml" --out "$tmp/stuck" >"$tmp/out" 2>"$tmp/full" &
run=$!
wait_until 60 status_shows 'together.*  lab  '
mkdir -p "$tmp/stuck/report.html/taken"
kill $run
check "status shows a run that writes its report" wait_until 60 status_shows 'together.*  writing its report  '
like "stop reports that" "together.*: its faults have ended; it is writing its report" "$("$CHAOS" stop)"
like "clear leaves it alone" "together.*: its faults have ended; it is writing its report" "$("$CHAOS" clear)"
cat <&"$full" >/dev/null &
reader=$!
wait $run
is "and it ends by itself, without a report" 3 $?
kill $reader
exec {full}>&-

# The log of a server is bounded, also before the server is ready.
cat >"$tmp/loud.yaml" <<'EOF'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: loud}
spec:
  duration: 100ms
  lab:
    nodes:
      quiet: {}
      loud: {sh: true, run: ["truncate -s 200M sh.log; exec sleep 600"], ready: {command: "test -s sh.1.log", within: 120s}}
EOF
check "a log is bounded while a lab starts" "$CHAOS" run "$tmp/loud.yaml" --out "$tmp/loud"
is "its first and its last part are kept" "67108864 67108864 0" \
	"$(cd "$tmp/loud/nodes/loud" && stat -c %s sh.first.log sh.1.log sh.log | paste -sd' ')"
for text in "loud: its log .*/sh.log is larger than 64 MiB" "loud: 72.0 MiB in the middle of its log .*/sh.log were not kept"; do
	check "the report names the node: $text" grep -q "$text" "$tmp/loud/report.html"
done
rm -r "$tmp/loud"

# A large lab shows its progress.
{
	printf 'apiVersion: netchaos.dev/v1alpha1\nkind: Experiment\nmetadata: {name: large}\nspec:\n  duration: 100ms\n'
	printf '  lab:\n    nodes:\n      slow: {ready: {command: sleep 2.1, within: 60s}}\n'
	printf '      n%s: {}\n' {1..10}
} >"$tmp/large.yaml"
like "a large lab shows its progress" "^starting  .*: [0-9]+ of 11" "$("$CHAOS" run "$tmp/large.yaml" --out "$tmp/large" 2>&1)"
sed -i 's/sleep 2.1/sleep 0.3/' "$tmp/large.yaml"
like "on a terminal as well" "starting.*: [0-9]+ of 11" \
	"$(TERM=xterm script -qec "'$CHAOS' run '$tmp/large.yaml' --out '$tmp/drawn'" /dev/null </dev/null)"

# --- other commands -------------------------------------------------------------------------------

like "targets lists the namespace" "netns:$a" "$("$CHAOS" targets)"
like "targets with a selector" "192.0.2.2" "$("$CHAOS" targets netns:"$b")"
check "targets --json is JSON" jq -en 'input | .namespaces | length > 1' <("$CHAOS" targets --json)
check "doctor finds an attach mechanism" "$CHAOS" doctor
check "doctor --json is JSON" jq -en 'input | .features | length > 2' <("$CHAOS" doctor --json)
for verb in run inject check targets status stop clear report doctor; do
	like "$verb -h" "Usage: chaos $verb" "$("$CHAOS" $verb -h)"
done
finish
