#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 900
# cpus: 2
# retry: the failover of real servers has timers of its own, and a stall of the host can change its outcome
#
# The pages of real runs in a browser: a split brain that is watched live, a service under two faults, and a retry storm
# against its cure. The screenshots stay in $O/test-runs/. SCENARIOS="sentinel service progress storm" selects some.
. "$(dirname "$0")/../experiments/lib.sh"
. "$(dirname "$0")/../lib/browser.sh"

tmp=$(mktemp -d) pid=''
trap 'kill_own INT $pid; stop_browser; wait; rm -rf "$tmp"' EXIT
shots=$O/test-runs
mkdir -p "$shots"
start_browser

# screenshot NAME PAGE: takes a screenshot, and sets page to what a reader sees, without the data and the scripts.
screenshot()
{
	page=$(dom "$2")
	is "$1: drawn without an error" 0 "$(attr errors "$page")$(attr error "$page")"
	page=$(python3 -c 'import re, sys; print(re.sub(r"(?s)<(script|style).*?</\1>", "", sys.stdin.read()))' <<<"$page")
	browse shot "$2" "$shots/$1.png" 1400 2400
}

metrics() { curl -s --noproxy '*' "${url}metrics"; }
fault_is() { metrics | grep -q "^chaos_fault_active{.*} $1$"; }
has_leaders() { [ "$(metrics | grep -c '^chaos_leader{.*} 1$')" = "$1" ]; }
# save PHASE PATTERN: keeps the live page if it matches. The browser sees it later, since it may take longer than a phase.
save() { curl -s --noproxy '*' "$url" >"$tmp/$1.html" && grep -q -e "$2" "$tmp/$1.html"; }

sentinel()
{
	run=$shots/sentinel
	rm -rf "$run"
	"$CHAOS" run --example redis-sentinel-split-brain --listen 0 --out "$run" >"$run.out" 2>&1 &
	pid=$!
	wait_until 60 grep -q 'the report is at' "$run.out"
	url=$(grep -om1 'http://.*' "$run.out")

	check "before the fault: one leader" wait_until 60 has_leaders 1
	check "before the fault: a page" wait_until 30 save before '"live":'
	check "during the fault: two leaders" wait_until 60 has_leaders 2
	check "during the fault: it is active" fault_is 1
	check "during the fault: the page has Sentinel's line" wait_until 20 save during '+switch-master'
	check "after the fault: it is inactive" wait_until 60 fault_is 0
	check "after the fault: Sentinel demotes the old master" wait_until 30 save after '+convert-to-slave'
	wait "$pid"
	is "the run fails" 1 $?
	pid=''

	for phase in before during after; do
		# Without its server, the page would say that the run has ended.
		sed -i 's|</body>|<script>fetch = () => new Promise(() => {});</script></body>|' "$tmp/$phase.html"
		screenshot "sentinel-$phase" "$tmp/$phase.html"
		like "$phase the fault: no verdict" 'class="badge running">.*RUNNING' "$page"
	done
	sed "s|</body>|<script>document.querySelector('li.lead .instant').click(); scrollTo(0, 0);</script></body>|" \
		"$run/report.html" >"$tmp/pointed.html"
	screenshot sentinel "$tmp/pointed.html"
	like "the main finding leads to Sentinel's lines" 'id="loglist".*\+(odown|elected-leader|promoted-slave|switch-master)' "$page"
}

service()
{
	run=$shots/service
	rm -rf "$run"
	cat >"$tmp/service.yaml" <<-'END'
		apiVersion: netchaos.dev/v1alpha1
		kind: Experiment
		metadata: {name: shop}
		spec:
		  duration: 28s
		  lab:
		    nodes:
		      web: {run: ["python3 -u -m http.server 8080"], ready: {tcp: 8080, within: 100s}}
		      client: {}
		  faults:
		    - {name: slow, at: 5s, for: 5s, from: client, to: web, match: {proto: tcp, ports: [8080]}, delay: {latency: 100ms}}
		    - {name: outage, at: 15s, for: 5s, partition: {isolate: web}}
		  observe:
		    workloads: [{name: get, system: http, endpoints: [client], target: web, url: "http://${web.ip}:8080/", rate: 20/s, clients: 40, timeout: 1s}]
	END
	"$CHAOS" run "$tmp/service.yaml" --out "$run" >"$run.out" 2>&1
	screenshot service "$run/report.html"
	like "the table has each phase" 'baseline.*fault slow.*fault outage.*recovery' "$page"
	like "the headline says which fault did what" 'class="lead">[^/]*outage' "$page"
	check "a fault has its port" grep -q 'tcp port 8080' "$run/report.html"
	is "nothing is shown that was not measured" "" "$(grep -oi 'not measured\|<dt title="\(split\|leader\|lost\)' <<<"$page")"
}

# The terminal while a command reports results, a server forks for each connection, and two faults have a pause between them.
progress()
{
	local server out=$shots/progress.out

	unshare -n sh -c 'ip link set lo up && while :; do sleep 0.5; done' &
	server=$!
	cat >"$tmp/progress.yaml" <<-END
		apiVersion: netchaos.dev/v1alpha1
		kind: Experiment
		spec:
		  duration: 400s
		  lab: {nodes: {a: {}, b: {}}}
		  endpoints: {forks: {process: {pid: $server, tree: true}}}
		  faults:
		    - {name: first, at: 1s, for: 3s, partition: {isolate: a}}
		    - {name: second, at: 390s, for: 1s, partition: {isolate: forks}}
		  observe:
		    workloads: [{name: own, endpoints: [b], sh: true, command: "echo '{\\"ok\\": false, \\"duration\\": 0.001}'"}]
	END
	"$CHAOS" run "$tmp/progress.yaml" --out "$tmp/progress" >"$out" 2>&1 &
	pid=$!
	check "the terminal names the phase as the table does" wait_until 60 grep -q 'between faults:' "$out"
	check "it has the results of a command" wait_until 60 grep -q 'own 0 ok 1 failed' "$out"
	check "it says that processes keep changing" wait_until 120 grep -q 'forks: processes keep joining' "$out"
	kill -INT "$pid"
	wait "$pid"
	pid=''
	kill "$server"
	is "it lists only the first of them" 4 "$(grep -cE 'forks: .* (joined|left)$' "$out")"
}

storm()
{
	local before

	run_experiment retry-storm-haproxy
	before=$run
	screenshot storm "$run/report.html"
	run_experiment retry-storm-haproxy cure=true
	like "the comparison begins with the verdicts" '^The verdict went from fail to pass' "$("$CHAOS" report --compare "$before" "$run")"
	screenshot compare "$run/compare.html"
	like "so does its page" 'class="lead">The verdict went from fail to pass' "$page"
}

for scenario in ${SCENARIOS:-sentinel service progress storm}; do
	$scenario
done
finish
