#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# An operator's action (`command:`) runs in the namespace of its endpoint, at a time, after an event or on a role, and is
# recorded with its result. One that fails keeps the run from passing.
. "$(dirname "$0")/../lib/tap.sh"
. "$(dirname "$0")/../lib/stalls.sh"
need_root
for program in jq redis-server redis-cli; do
	command -v $program >/dev/null || skip_all "$program is not installed"
done
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT
# action RUN FAULT FILTER: applies the filter to each result of the fault.
action() { jq -r "select(.type == \"action\" and .fault == \"$2\") | $3" "$tmp/$1/events.jsonl"; }

cat >"$tmp/good.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: good}
spec:
  duration: 8s
  lab:
    nodes:
      n1: {run: redis-server --protected-mode no --save "", ready: {tcp: 6379, within: 60s}}
      n2: {run: redis-server --protected-mode no --save "" --replicaof n1 6379, ready: {tcp: 6379, within: 60s}}
  endpoints: {group: [{netns: n1}, {netns: n2}]}
  faults:
    - {name: group, at: 0s, to: group, command: "true"}
    - {name: demote, at: 1s, to: {role: leader}, command: "redis-cli replicaof ${n2.ip} 6379"}
    - {name: promote, after: {fault: demote}, to: n2, command: redis-cli replicaof no one}
    - {name: both, at: 0s, to: [n1, n2], command: {run: "seq 99999; head -c 1 /dev/zero; echo; echo 100000; echo ${node} $$PASSWORD >&2", sh: true}}
  observe:
    roles: [{resource: redis, system: redis, endpoints: [n1, n2]}]
  # This makes the password a secret of the experiment.
  systems: [{name: api, workload: {request: {http: {url: "http://n1/", token: {env: PASSWORD}}}}}]
END
PASSWORD=swordfish "$CHAOS" run --out "$tmp/good" "$tmp/good.yaml" >"$tmp/out" 2>&1
is "a run whose actions succeed passes" pass "$(verdict_without_stalls "$tmp/good")" || diag "$(cat "$tmp/out")"
is "an action on a role runs only there, with its variables expanded" "n1 redis-cli replicaof 10.99.0.2 6379 0 OK" \
	"$(action good demote-n1 '"\(.node) \(.command) \(.status) \(.output)"'; action good demote-n2 .node)"
is "an action on an endpoint of several nodes runs in each" "group/n1 group/n2" "$(action good group .node | sort | paste -sd ' ')"
check "the next one starts when it has exited, not at its timeout" \
	test "$(action good promote .from_ns)" -ge "$(action good demote-n1 .to_ns)"
is "they reached the servers on the loopback of their nodes" "n1 n2" \
	"$(jq -r '[.split_brain.resources[0].claims[].node] | [first, last] | join(" ")' "$tmp/good/summary.json")"
is "it runs in each endpoint; the end of the output is kept, without secrets" "100000 n1 *********,100000 n2 *********," \
	"$(action good both '.output | split("\n")[-2:] | join(" ")' | tr '\n' ,)"
like "the report has the result" "Action promote: .redis-cli replicaof no one. ran in n2 from .* and succeeded; its last line was .OK." \
	"$(jq -r '.findings[]' "$tmp/good/summary.json")"
check "and so has the page" grep -q 'Action promote' "$tmp/good/report.html"

cat >"$tmp/parts.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 8s
  lab: {nodes: {n1: {}, n2: {}, n3: {}}}
  systems: [{name: db, command: "echo ${node}", leader: n1, follower: "n[23]"}]
  faults:
    - {name: all, at: 1s, to: {role: follower}, command: {run: "[ ${node} = n2 ] || sleep 2", sh: true}}
    - {name: next, after: {fault: all}, to: n1, command: "true"}
    - {name: blip, at: 1s, for: 500ms, every: 1s, times: 7, to: n1, command: "true"}
    - {name: later, after: {fault: blip, ends: 1500ms}, to: {role: leader}, command: "true"}
  observe: {roles: [{resource: db, system: db, endpoints: [n1, n2, n3], every: 200ms}]}
END
"$CHAOS" run --out "$tmp/parts" "$tmp/parts.yaml" >"$tmp/out" 2>&1
check "an action on all followers ends with the slowest" test "$(action parts next .from_ns)" -ge "$(action parts all-n3 .to_ns)" ||
	diag "$(cat "$tmp/out")"
check "a fault on a role follows the first occurrence of the one that it waits for" \
	test "$(action parts later-n1 .from_ns)" -lt "$(action parts blip .from_ns | tail -n 1)"

cat >"$tmp/bad.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: bad}
spec:
  duration: 4s
  lab: {nodes: {n1: {}}}
  faults:
    - {name: fails, at: 0s, to: n1, command: "sh -c 'echo no such member; exit 3'"}
    - {name: missing, at: 0s, to: n1, command: /no/such/program}
    - {name: hangs, at: 0s, for: 2s, to: n1, command: {run: "sleep 1000.$$; true", sh: true}}
    - {name: outlasts, at: 1s, to: n1, command: sleep 1000.$$}
END
"$CHAOS" run --out "$tmp/bad" "$tmp/bad.yaml" >"$tmp/out" 2>&1
is "a run whose action fails does not pass" "1 unknown" "$? $(jq -r .verdict "$tmp/bad/summary.json")" || diag "$(cat "$tmp/out")"
reasons=$(jq -r '.verdict_reasons[]' "$tmp/bad/summary.json")
like "an exit status" "fails: the command failed in n1: exit status 3" "$reasons"
like "a missing program" "missing: the command failed in n1: cannot run /no/such/program: No such file" "$reasons"
like "a timeout" "hangs: the command failed in n1: it was still running" "$reasons"
like "the end of the run" "outlasts: the command failed in n1: it was still running" "$reasons"
is "the output of the failure is recorded" "3 no such member" "$(action bad fails '"\(.status) \(.output)"')"
nothing_runs() { ! pgrep -f "sleep 1000\.$$" >/dev/null; }
check "no command is left, nor a child of one" wait_until 10 nothing_runs

{
	sed -e '/- {name/d' -e 's/duration: 4s/duration: 120s/' "$tmp/bad.yaml"
	echo "    - {at: 0s, for: 110s, to: n1, command: {run: 'sleep 1000.$$ & touch $tmp/started; wait', sh: true}}"
} >"$tmp/killed.yaml"
"$CHAOS" run --out "$tmp/killed" "$tmp/killed.yaml" >"$tmp/out" 2>&1 &
pid=$!
check "an action starts a child" wait_until 60 test -e "$tmp/started"
kill -KILL $pid
wait $pid 2>/dev/null
check "which does not outlive a SIGKILL of chaos" wait_until 20 nothing_runs
forget_runs "\"$tmp/"

# The sleep stands for a second server of the node, such as an exporter. The workload waits for the action after `back`,
# since redis.pid is stale until `back` has ended.
cat >"$tmp/daemon.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: daemon}
spec:
  vars: {redis: 'redis-server --save "" --pidfile redis.pid', mark: 0}
  duration: 8s
  lab:
    nodes:
      n1: {run: ["${redis}", "sleep 1000"], disk: 1MB, ready: {command: redis-cli ping, within: 60s}}
  endpoints: {db: "netns:n1"}
  faults:
    - name: replace
      at: 0s
      to: n1
      command:
        sh: true
        run: >-
          cd ${dir} && mountpoint disk && kill $$(cat redis.pid) && while redis-cli ping; do sleep 0.05; done;
          ${redis} & until redis-cli ping; do sleep 0.05; done
    - {name: freeze, after: {fault: replace}, for: 2s, to: n1, pause: true}
    - {name: frozen, after: {fault: freeze, begins: 100ms}, to: db, command: pgrep -c --runstates T redis-server}
    - {name: crash, after: {fault: freeze}, for: 100ms, to: n1, kill: true}
    - {name: back, after: {fault: crash}, to: n1, command: {sh: true, run: "until redis-cli ping; do sleep 0.05; done"}}
    - {name: stays, after: {fault: back}, to: n1, command: {sh: true, run: "sleep 1000.${mark} &"}}
  observe:
    workloads:
      - name: watch
        endpoints: n1
        sh: true
        command: >-
          until grep -qs '"fault":"stays"' ${dir}/../../events.jsonl; do sleep 0.1; done;
          cat /proc/$$(cat ${dir}/redis.pid)/comm
END
"$CHAOS" run --out "$tmp/daemon" "$tmp/daemon.yaml" --set mark=$$ >"$tmp/out" 2>&1
is "in a lab, an action sees the pids and the disk of its node, and can replace a server" 0 "$(action daemon replace .status)" ||
	diag "$(cat "$tmp/out")"
is "a pause reaches that daemon" 1 "$(action daemon frozen .output)"
is "after a kill, the node is back with its own server" 0 "$(action daemon back .status)"
is "a workload's command sees the same pids, and is neither paused nor killed" "0 redis-server" \
	"$(jq -r 'select(.type == "command") | "\(.status) \(.last)"' "$tmp/daemon/events.jsonl")"
is "a daemon ends with the run" "0 gone" "$(action daemon stays .status) $(nothing_runs && echo gone)"

# Four nodes lose a server: `started` while its action still runs, and `beside` while a fault kills another program. On `quiet`,
# a job finishes, and the worker of a server that an action kills fails.
cat >"$tmp/crashes.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  vars: {redis: 'redis-server --save "" --daemonize yes --protected-mode no', up: "until redis-cli ping; do sleep 0.05; done"}
  duration: 60s
  lab:
    nodes:
      forks: {run: "${redis} --enable-debug-command yes", ready: {command: redis-cli ping, within: 60s}}
      started: {}
      beside: {run: ["redis-server --protected-mode no --enable-debug-command yes", "sleep 1000"], ready: {tcp: 6379, within: 60s}}
      two: {run: ["${redis}", "${redis} --port 6380", "tail -f /dev/null"], ready: {command: redis-cli -p 6380 ping, within: 60s}}
      exits: {}
      quiet: {sh: true, run: "echo $$$$ >pid; (touch up; while kill -0 $$$$; do sleep 0.05; done; sleep 2; exit 1) & wait",
              ready: {command: test -e up, within: 60s}}
  faults:
    - {name: start, at: 0s, to: started, command: {sh: true, run: "cd ${dir}; ${redis} --enable-debug-command yes; while redis-cli ping || [ ! -e ../exits/stop ]; do sleep 0.1; done"}}
    - {name: other, at: 0s, for: 60s, to: beside, kill: sleep}
    - {name: restart, at: 200ms, for: 3s, to: two, restart: true}
    - {name: back, after: {fault: restart}, to: two, command: {sh: true, run: "${up}; until redis-cli -p 6380 ping; do sleep 0.05; done"}}
    - {name: exit, at: 0s, to: exits, command: {sh: true, run: "(until [ -e ${dir}/stop ]; do sleep 0.05; done; exit 3) &"}}
    - {name: kill, at: 100ms, to: quiet, command: {sh: true, run: "kill $$(cat ${dir}/pid); sleep 2 &"}}
  observe:
    workloads:
      - name: crash
        sh: true
        command: >-
          until [ $$(grep -c '"type":"action"' ${dir}/../../events.jsonl) = 3 ]; do sleep 0.1; done; until redis-cli -h started ping; do sleep 0.1; done; sleep 1.5;
          for node in forks started beside; do redis-cli -h $node debug segfault; done; touch ${dir}/../exits/stop;
          until [ $$(grep server_exit ${dir}/../../events.jsonl | grep -c 'SIGSEGV\|"exits"') = 4 ]; do sleep 0.1; done; sleep 1
END
"$CHAOS" run --out "$tmp/crashes" "$tmp/crashes.yaml" >"$tmp/out" 2>&1 &
wait_until 60 grep -qs '"type":"command"' "$tmp/crashes/events.jsonl"
kill -TERM $!
wait $!
is "daemons are watched like the commands of a node" "beside SIGSEGV,exits exit status 3,forks SIGSEGV,started SIGSEGV" \
	"$(jq -r '[.servers.exits[] | select(.fault == null) | "\(.node) \(.status)"] | sort | join(",")' "$tmp/crashes/summary.json")" ||
	diag "$(cat "$tmp/out")"
is "a restart brings back each daemon" 0 "$(action crashes back .status)"

# Each start of a server adds a line to a file of its node. The faults last longer than a stall of the host.
cat >"$tmp/kills.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 9s
  vars: {serve: "echo >>starts; exec sleep 1000"}
  lab:
    nodes:
      supervised: {sh: true, run: "while true; do sh -c '${serve}'; until grep -qs 'once.*first_hit' ../../events.jsonl; do timeout 0.05 tail -f /dev/null; done; done",
                   ready: &started {command: test -e starts, within: 60s}}
      overlap: {sh: true, run: ["${serve}", "exec tail -f /dev/null"], ready: *started}
      wrapped: {sh: true, run: "(sh -c '${serve}' &); exec tail -f /dev/null", ready: *started}
      shared: {sh: true, run: "mkdir once && (tail -f /dev/null &) && (sh -c '${serve}' &)", ready: *started}
      child: {sh: true, run: "sh -c '${serve}' & exec tail -f /dev/null", ready: *started}
      late: {sh: true, disk: 1MB, ready: *started,
             run: "[ ! -e starts ] || { ${serve}; }; echo >>starts; while sync starts; do sleep 0.05; done; until sync starts; do sleep 0.05; done; sleep 1; exit 1"}
      twins: {sh: true, disk: 1MB, ready: *started,
              run: "bash -c 'echo >>starts; while sync starts; do sleep 0.05; done' & bash -c 'while :; do sleep 1; done' & wait"}
  faults:
    - {name: once, at: 1s, for: 2s, to: [supervised, wrapped, shared, child, overlap], kill: sleep}
    - {name: long, at: 500ms, for: 8500ms, to: overlap, kill: tail}
    - {name: errors, at: 1s, for: 2s, to: [late, twins], disk: errors}
    - {name: count, at: 7s, to: [supervised, overlap, late], command: "grep -c ^ ${dir}/starts"}
END
"$CHAOS" run --out "$tmp/kills" "$tmp/kills.yaml" >"$tmp/out" 2>&1
is "a server is restarted once: by its supervisor, beside a longer kill, and if it exits after its disk fault" \
	"late 2,overlap 2,supervised 2," "$(action kills count '"\(.node) \(.output)"' | sort | tr '\n' ,)" || diag "$(cat "$tmp/out")"
is "none has crashed" 0 "$(jq .servers.crashed "$tmp/kills/summary.json")"
like "a server that cannot be restarted is an impairment" "^bash twins,sleep child,sleep shared,sleep wrapped,$" \
	"$(jq -r 'select(.kind == "not_restarted").text | capture("(?<a>[a-z]+) was not restarted on (?<b>[a-z]+)") | "\(.a) \(.b)"' \
		"$tmp/kills/events.jsonl" | sort | tr '\n' ,)"

# The daemon writes more than a pipe holds, once the run has ended.
cat >"$tmp/server" <<END
timeout 120 sh -c 'until [ -e $tmp/ended ]; do sleep 0.1; done'
seq 100000 && echo >&2 && touch $tmp/written
END
cat >"$tmp/outside.yaml" <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 3s
  endpoints: {db: {cidr: 192.0.2.1/32}}
  faults: [{name: start, at: 0s, to: db, command: "setsid --wait sh -c 'sh $tmp/server &'"}]
END
"$CHAOS" run --out "$tmp/outside" "$tmp/outside.yaml" >"$tmp/out" 2>&1
touch "$tmp/ended"
check "outside a lab, a daemon can still write to its output after the run" wait_until 30 test -e "$tmp/written" || diag "$(cat "$tmp/out")"

# refused NAME FAULT PATTERN
refused()
{
	{ sed '/- {name/d' "$tmp/bad.yaml"; echo "    - {at: 1s, $2}"; } >"$tmp/x.yaml"
	like "$1" "x.yaml:8:[0-9]+: .*$3" "$("$CHAOS" check "$tmp/x.yaml" 2>&1)"
}
refused "no endpoint" 'command: date' 'requires .to.'
refused "a pipe without a shell" 'to: n1, command: date | cat' 'expected .sh: true.'
# shellcheck disable=SC2016
refused "an unknown variable" 'to: n1, command: "echo ${nope}"' 'nope'
refused "another fault type" 'to: n1, command: date, kill: true' 'cannot be combined'
finish
