#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 600
#
# kube_submit.sh: `chaos run --kubeconfig` against a fake API server and fake agents (tests/tools/fake_api.py,
# fake_agent.py). It creates, watches, stops, downloads and deletes a run, and handles the errors of each step.
# shellcheck source=../lib/tap.sh
. "$(dirname "$0")/../lib/tap.sh"

# The watched object is replaced while it is in use, so use the sanitized build. Its exit code must differ from 1, which
# is a verdict.
CHAOS=$O/tests/netns/chaos-sanitized
export ASAN_OPTIONS=exitcode=86
tmp=$(mktemp -d)
server='' agent=''
trap 'kill_own TERM $server $agent $(jobs -p); wait; rm -rf "$tmp"' EXIT
command -v python3 >/dev/null || skip_all "no python3"
command -v curl >/dev/null || skip_all "no curl"

python3 "$tap_root/tests/tools/fake_api.py" --ready "$tmp/url" --log "$tmp/requests" 2>"$tmp/server.log" &
server=$!
wait_until 60 test -s "$tmp/url" || { fail "the server comes up" "$(cat "$tmp/server.log")"; finish; }
url=$(<"$tmp/url")
experiments=/apis/netchaos.dev/v1alpha1/namespaces/shop/experiments

cat >"$tmp/config" <<END
current-context: a
contexts: [{name: a, context: {cluster: c, user: u, namespace: shop}}]
clusters: [{name: c, cluster: {server: "$url"}}]
users: [{name: u, user: {}}]
END
cat >"$tmp/cut.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: cut}
spec:
  duration: 60s
  endpoints:
    web: {pods: {namespace: shop, labels: {app: web}}}
  faults:
    - {name: cut, at: 10s, for: 15s, partition: {isolate: web}}
END
python3 "$tap_root/tests/lib/make_events.py" redis "$tmp/events" --rate 10 >/dev/null
events=$tmp/events/events.jsonl
# Unlike that record, this one passes if it is complete.
python3 "$tap_root/tests/lib/make_events.py" etcd "$tmp/passing" --rate 10 >/dev/null
passing=$tmp/passing/events.jsonl

# agents ARGUMENTS...: starts the fake agents in the background.
agents()
{
	python3 "$tap_root/tests/tools/fake_agent.py" "$url" "$experiments" "$events" "$@" 2>>"$tmp/agent.log" &
	agent=$!
}

# Deletes the object, which makes the agents exit whatever state the run is in.
agents_end()
{
	curl -s -X DELETE "$url$experiments/cut" >/dev/null
	wait_gone 60 "$agent" || kill "$agent"
	wait "$agent"
}

# run NAME ARGUMENTS...: sets status and out to the exit status and the output.
run()
{
	local name=$1

	shift
	out=$("$CHAOS" run --kubeconfig "$tmp/config" -o "$tmp/$name" "$@" "$tmp/cut.yaml" 2>&1)
	status=$?
}

# start NAME ARGUMENTS...: like run, in the background. Sets pid; the output is in $tmp/NAME.out.
start()
{
	local name=$1

	shift
	mark
	"$CHAOS" run --kubeconfig "$tmp/config" -o "$tmp/$name" "$@" "$tmp/cut.yaml" >"$tmp/$name.out" 2>&1 &
	pid=$!
}

# ends SECONDS: waits for the process from `start`, and sets status.
ends()
{
	wait_gone "$1" "$pid" || kill -KILL "$pid"
	wait "$pid"
	status=$?
}

rules() { curl -s -X POST -d "$1" "$url/fake/rules" >/dev/null; }

mark() { marked=$(wc -l <"$tmp/requests"); }

# wait_requests SECONDS ERE [TIMES]: waits until the server has received matching requests since `mark`.
wait_requests()
{
	# shellcheck disable=SC2016
	wait_until "$1" bash -c '[ "$(tail -n "+$0" "$1" | grep -cE -- "$2")" -ge "$3" ]' "$((marked + 1))" "$tmp/requests" "$2" "${3-1}"
}

name_if_exists() { curl -s "$url$experiments/$1" | jq -r '.metadata.name // empty'; }

# --- a run

agents --chunk 20000
run one
is "the record's verdict is the exit status" 1 "$status"
like "it is created" '^Experiment shop/cut created$' "$out"
like "its progress is shown" '^ +n1: pod shop/web-n1 Injected' "$out"
like "the findings are printed" 'split brain' "$out"
for f in events.jsonl summary.json report.html junit.xml series.csv; do
	check "the run directory has $f" test -s "$tmp/one/$f"
done
is "and the unchanged experiment file" "$(cat "$tmp/cut.yaml")" "$(cat "$tmp/one/experiment.yaml")"
is "the record covers all nodes" "n1 n2" "$(jq -r '.cluster.nodes | map(.node) | join(" ")' "$tmp/one/summary.json")"
is "nothing is missing in it" 0 "$(jq '.cluster.missing | length' "$tmp/one/summary.json")"
rm "$tmp/one/report.html"
# LeakSanitizer starts a process at exit, which the sandbox of `report` forbids.
# shellcheck disable=SC2016
check "it is rendered again from the record alone" \
	bash -c 'ASAN_OPTIONS=detect_leaks=0 "$0" report "$1"; [ $? -le 1 ] && [ -s "$1/report.html" ]' "$CHAOS" "$tmp/one"
wait "$agent"
is "the object is deleted at the end" '' "$(name_if_exists cut)"
is "with its record" 0 "$(curl -s "$url/apis/netchaos.dev/v1alpha1/namespaces/shop/results" | jq '.items | length')"

# --- the CI pipeline's commands

if /usr/bin/python3 -c 'import yaml' 2>/dev/null; then
	mkdir "$tmp/ci" && cp "$tmp/cut.yaml" "$tmp/ci/chaos.yaml" && ln -s "$CHAOS" "$tmp/ci/chaos"
	/usr/bin/python3 - "$tap_root/chaos/ci/github-actions-kubernetes.yml" >"$tmp/ci/step" <<'END'
import sys, yaml
steps = yaml.safe_load(open(sys.argv[1]))['jobs']['chaos']['steps']
print(next(s['run'] for s in steps if s.get('name') == 'Run'))
END
	agents
	(cd "$tmp/ci" && PATH=$tmp/ci:$PATH RUNNER_TEMP=$tmp/ci KUBECONFIG_TEXT=$(<"$tmp/config") EXPERIMENT=chaos.yaml bash -e step >log 2>&1)
	is "the pipeline's step runs it" 1 $?
	check "and produces the report" test -s "$tmp/ci/chaos-run/report.html"
	wait "$agent"
else
	skip "the pipeline's step" "no python3-yaml"
fi

# --- an incomplete record does not pass

events=$passing agents --broken n2
run two --keep --json
is "without a node's record the run does not pass" 1 "$status"
is "--json prints the summary" n2 "$(sed -n '/^{/,$p' <<<"$out" | jq -r '.cluster.missing[].node')"
like "the broken record is reported" 'chaos: .*n2' "$out"
is "--keep leaves the object" cut "$(name_if_exists cut)"
run three
is "a name that is taken is an error" 2 "$status"
like "the message suggests --replace" 'Experiment shop/cut already exists \(Finished\); .*--replace' "$out"
kill "$agent" 2>/dev/null
wait "$agent" 2>/dev/null
# The fake agents use the first object that they see, so the old one must be gone before they start.
old=$(curl -s "$url$experiments/cut" | jq -r .metadata.uid)
(
	until [ "$(curl -s "$url$experiments/cut" | jq -r '.metadata.uid // "none"')" != "$old" ]; do sleep 0.02; done
	exec python3 "$tap_root/tests/tools/fake_agent.py" "$url" "$experiments" "$passing"
) &
agent=$!
run four --replace
is "--replace replaces it, and the complete record passes" 0 "$status" || diag "$out"
wait "$agent"

# --- a Workflow

cat >"$tmp/flow.yaml" <<'END'
apiVersion: chaos-mesh.org/v1alpha1
kind: Workflow
metadata: {name: flow}
spec:
  entry: all
  templates:
    - {name: all, templateType: Serial, deadline: 60s, children: [slow, pause, cut]}
    - name: slow
      templateType: NetworkChaos
      deadline: 10s
      networkChaos: {action: delay, mode: all, selector: {labelSelectors: {app: web}}, delay: {latency: 200ms}}
    - {name: pause, templateType: Suspend, deadline: 3s}
    - name: cut
      templateType: NetworkChaos
      deadline: 10s
      networkChaos: {action: partition, mode: all, selector: {labelSelectors: {app: web}}}
END
experiments=/apis/chaos-mesh.org/v1alpha1/namespaces/shop/workflows agents
out=$("$CHAOS" run --kubeconfig "$tmp/config" -o "$tmp/flow" "$tmp/flow.yaml" 2>&1)
is "a Workflow is run, too" 1 $?
like "it is created as a Workflow" '^Workflow shop/flow created$' "$out"
check "and its record is downloaded" test -s "$tmp/flow/report.html"
wait "$agent"
sed -i -e 's/^kind: Workflow/kind: Schedule/' "$tmp/flow.yaml"
out=$("$CHAOS" run --kubeconfig "$tmp/config" "$tmp/flow.yaml" 2>&1)
is "a Schedule is not" 2 $?
like "because it has no end" 'a Schedule has no end .*kubectl apply' "$out"

# --- Ctrl-C

agents --hold
start five
check "it runs" wait_until 60 grep -q 'n1 Running' "$tmp/five.out"
# The request to stop fails, twice.
rules '["PATCH:experiments/cut#1-2=status:503"]'
kill -INT "$pid"
ends 100
rules '[]'
is "Ctrl-C ends it" 130 "$status"
is "the retries are reported once" 1 "$(grep -c 'cannot be stopped: .*; retrying$' "$tmp/five.out")"
like "by the annotation" 'PATCH .*/experiments/cut$' "$(cat "$tmp/requests")"
check "which the agents saw" wait_gone 60 "$agent"
check "its record was downloaded" test -s "$tmp/five/report.html"
is "and it is deleted" '' "$(name_if_exists cut)"

start six
wait_until 60 grep -q created "$tmp/six.out"
kill -INT "$pid"
ends 100
is "without agents, too" 130 "$status"
is "no object is left" '' "$(name_if_exists cut)"

# The download of the record hangs.
agents
rules '["GET:results=silent"]'
start slow
check "the record is fetched" wait_requests 60 'GET .*/results/'
kill -INT "$pid"
ends 100
rules '[]'
is "Ctrl-C interrupts the download" 130 "$status"
like "which is reported" 'interrupted while downloading the record' "$(cat "$tmp/slow.out")"
is "the record stays in the cluster" cut "$(name_if_exists cut)"
agents_end

# A credential plugin that ignores Ctrl-C.
sed 's|user: {}|user: {exec: {apiVersion: client.authentication.k8s.io/v1, command: ./login}}|' "$tmp/config" >"$tmp/config.exec"
cat >"$tmp/login" <<'END'
#!/bin/bash
trap '' INT
touch "$0.began"
until [ -e "$0.end" ]; do sleep 0.02; done
echo '{"kind": "ExecCredential", "status": {"token": "x"}}'
END
chmod +x "$tmp/login"
mark
"$CHAOS" run --kubeconfig "$tmp/config.exec" -o "$tmp/login-run" "$tmp/cut.yaml" >"$tmp/login.out" 2>&1 &
pid=$!
wait_until 60 test -e "$tmp/login.began"
kill -INT "$pid"
touch "$tmp/login.end"
ends 100
is "Ctrl-C while a credential plugin runs" 130 "$status"
is "no request was sent" "$marked" "$(wc -l <"$tmp/requests")"

agents --hold
start seven
wait_until 60 grep -q 'n1 Running' "$tmp/seven.out"
curl -s -X DELETE "$url$experiments/cut" >/dev/null
ends 100
is "deletion during the run" 3 "$status"
like "is reported" 'was deleted before the run ended' "$(cat "$tmp/seven.out")"
wait "$agent"

# Deleted before the first list, so there is no watch event. (The request with limit=1 is only the permission check.)
rules '["list:experiments=latency:2"]'
start unseen
check "the list is requested" wait_requests 60 'GET .*/experiments\?limit=[0-9]{2,}.*fieldSelector'
curl -s -X DELETE "$url$experiments/cut" >/dev/null
ends 100
rules '[]'
is "deletion before it was seen" 3 "$status"
like "is reported too" 'was deleted before the run ended' "$(cat "$tmp/unseen.out")"

# --- the object changes while its record is fetched, which frees the old version

# newer NAME AGENT-ARGUMENTS...
newer()
{
	local name=$1

	shift
	rules '["GET:results=hold"]'
	agents "$@"
	start "$name"
	wait_requests 60 'GET .*/results/' && curl -s -X PATCH -H 'Content-Type: application/merge-patch+json' \
		-d '{"status":{"message":"newer"}}' "$url$experiments/cut/status" >/dev/null
	check "$name: the change came meanwhile" wait_until 60 grep -q 'Finished: newer' "$tmp/$name.out"
	rules '[]'
	ends 100
}
newer changed
is "a change while the record is fetched changes nothing" 1 "$status"
is "the whole record was downloaded" "n1 n2" "$(jq -r '.cluster.nodes | map(.node) | join(" ")' "$tmp/changed/summary.json")"
agents_end
newer changed-none --broken n1,n2
is "a change while no record can be read" 3 "$status"
is "leaves the object in the cluster" cut "$(name_if_exists cut)"
agents_end

# --- transient server errors while the record is fetched

agents
rules '["GET:results#1=reset","GET:results#1=status:500"]'
run faltering
rules '[]'
is "failed requests are retried" "n1 n2" "$(jq -r '.cluster.nodes | map(.node) | join(" ")' "$tmp/faltering/summary.json")"
wait "$agent"
events=$passing agents
rules '["GET:-n2-=status:500"]'
run without
rules '[]'
is "if a node's record cannot be fetched, the run does not pass" "1 n2" "$status $(jq -r '.cluster.missing[].node' "$tmp/without/summary.json")"
like "and the object stays" 'chaos: Experiment shop/cut stays in the cluster' "$out"
agents_end

# --- on a terminal of eight lines

agents --hold --nodes n1,n2,n3,n4,n5,n6,n7,n8,n9
mark
python3 - "$tmp/screen" "$CHAOS" run --kubeconfig "$tmp/config" -o "$tmp/screen-run" "$tmp/cut.yaml" <<'END' &
import fcntl, os, pty, struct, sys, termios
os.environ["TERM"] = "xterm"
pid, fd = pty.fork()
if not pid:
    fcntl.ioctl(1, termios.TIOCSWINSZ, struct.pack("HHHH", 8, 80, 0, 0))
    os.execv(sys.argv[2], sys.argv[2:])
with open(sys.argv[1], "wb", 0) as f:
    try:
        while data := os.read(fd, 65536):
            f.write(data)
    except OSError:
        pass
sys.exit(os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]))
END
pid=$!
check "nodes that do not fit are counted" wait_until 60 grep -q 'and 4 more nodes' "$tmp/screen"
rules '["watch=status:500"]'
curl -s -X POST "$url/fake/drop" >/dev/null
check "a lost connection is reported" wait_until 60 grep -q 'lost the connection' "$tmp/screen"
rules '[]'
check "and so is the reconnection" wait_until 60 grep -q 'reconnected to the cluster' "$tmp/screen"
curl -s -X DELETE "$url$experiments/cut" >/dev/null
ends 100
agents_end
is "the display never exceeds the terminal's height" 7 "$(grep -oP '\x1b\[\K[0-9]+(?=A)' "$tmp/screen" | sort -n | tail -1)"
is "and messages never appear in the middle of it" "" \
	"$(grep 'chaos: ' "$tmp/screen" | grep -vP '\x1b\[Jchaos: ')"

# --- errors

agents --refuse "spec.duration: too long"
run eight
is "refused by the agents" 2 "$status"
like "with their message" 'refused by the agents: spec.duration: too long' "$out"
wait "$agent"
is "the object is deleted" '' "$(name_if_exists cut)"

rules '["POST=status:403"]'
run create
is "no permission to create" 2 "$status"
like "is reported" 'Experiment cannot be created in namespace shop: HTTP 403' "$out"
rules "[\"GET:$experiments?=status:403\"]"
run follow
is "permission to create but not to list" 2 "$status"
like "is reported too" 'Experiment cannot be watched in namespace shop: HTTP 403' "$out"
rules '[]'
is "and none is created" '' "$(name_if_exists cut)"
rules '["GET:/results/=status:403"]'
agents
run fetch
rules '[]'
is "no permission to get the record" 3 "$status"
like "is reported for each node" 'node n1, .*HTTP 403' "$out"
is "and the object stays" cut "$(name_if_exists cut)"
curl -s -X DELETE "$url$experiments/cut" >/dev/null
wait "$agent"

# wrong NAME ERE FILE-EDIT: expects the edited file to be refused before any request is sent.
wrong()
{
	local before

	before=$(wc -l <"$tmp/requests")
	sed -i.good -E "$3" "$tmp/cut.yaml"
	run nine
	mv "$tmp/cut.yaml.good" "$tmp/cut.yaml"
	like "$1" "$2" "$status $out"
	is "$1: no request is sent" "$before" "$(wc -l <"$tmp/requests")"
}
wrong "a wrong field has its path" "^2 .*cut.yaml:9:59: unknown endpoint .wbe.; did you mean .web." 's/isolate: web/isolate: wbe/'
wrong "a wrong kind" "^2 .*expected an Experiment .*did you mean .Experiment" 's/kind: Experiment/kind: Experimnt/'
wrong "no name" "^2 .*metadata.name is missing" 's/\{name: cut\}/{}/'
wrong "another namespace" "^2 .*metadata.namespace" 's/\{name: cut\}/{name: cut, namespace: "A\/b"}/'
wrong "invalid YAML" "^2 .*cut.yaml:[0-9]+:[0-9]+: " 's/duration: 60s/duration: [/'
wrong "a lab in a cluster" "^2 .*cut.yaml:6:8: a lab is not available in a cluster" 's/^  endpoints:/  lab: {nodes: {a: {}}}\n  endpoints:/'
run one
is "an existing output directory" 2 "$status"
sed -i 's/current-context: a/current-context: b/' "$tmp/config"
run ten
like "a wrong context" '^2 .*config:1:18: no context .b.; did you mean|^2 .*config:1:18: no context .b.' "$status $out"
diag "$(cat "$tmp/agent.log" "$tmp/server.log")"
finish
