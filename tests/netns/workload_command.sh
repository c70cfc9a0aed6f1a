#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# The user's own programs as workloads: pytest with JUnit XML, and scripts with a JSON line per operation.
. "$(dirname "$0")/../lib/tap.sh"
need_root
command -v jq >/dev/null || skip_all "jq is not installed"
[ -x /usr/bin/pytest-3 ] || skip_all "python3-pytest is not installed"
tmp=$(mktemp -d "${TMPDIR:-/tmp}/workload-command-XXXXXX") || exit 1
trap 'rm -rf "$tmp"' EXIT
trap 'exit 1' HUP INT TERM
cd "$tmp" || exit 1

cat >test_shop.py <<'END'
import os, pytest, socket, urllib.request

def test_page():
    assert urllib.request.urlopen('http://web:8080/').status == 200

def test_cut_off(record_property):
    record_property('token', os.environ['TOKEN'])
    socket.create_connection(('web', 8081), timeout=0.3)

@pytest.mark.skip
def test_skipped():
    pass
END
cat >lines.sh <<'END'
echo "the token is $TOKEN"
echo '{"ok": true, "duration": 0.001, "status": 200}'
printf '\r 50%%|#####     |' >&2
echo '{"ok": false, "duration": 0.002, "status": 503, "error": "busy"}'
echo '{"ok": false, "duration": 0.003, "cause": "timeout", "error": "slow"}'
echo '{"ok": false, "duration": null}'
END
echo '<testsuite><testcase name="left by an earlier run"/></testsuite>' >old.xml
touch -d yesterday old.xml
cat >e.yaml <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 2s
  lab:
    nodes:
      web: {run: /usr/bin/python3 -m http.server 8080, ready: {tcp: 8080, within: 90s}}
  observe:
    probes: [{name: secret, for: 1ms, timeout: 60s, http: {url: "http://web:8080/", token: {env: TOKEN}}}]
    workloads:
      - {name: suite, timeout: 4m, command: "/usr/bin/pytest-3 -q -p no:cacheprovider --junitxml=${results}"}
      - {name: lines, timeout: 4m, command: sh lines.sh, at: 1s}
      - {name: files, timeout: 4m, sh: true, results: "*.xml", command: "echo '<testcase name=\"new\" time=\"0\"/>' >new.xml"}
      - {name: silent, timeout: 4m, command: "touch ${results}.bak"}
      - {name: killed, timeout: 4m, sh: true, command: "kill -SEGV $$$$"}
      - {name: endless, timeout: 1ms, command: sleep 1000}
END
export TOKEN=token-$RANDOM$RANDOM PYTEST_DISABLE_PLUGIN_AUTOLOAD=1
mkdir private
TMPDIR=$tmp/private "$CHAOS" run e.yaml --out run >out 2>&1
is "the run fails" 1 $? || diag "$(cat out)"

operations()
{
	jq -rs --arg w "$1" 'map(select(.type == "op" and .workload == $w) | [.outcome, .status, .error] | map(values) | join(" ")) | join("; ")' run/events.jsonl
}
verdict()
{
	jq -r --arg e "commands[$1].exit_status == 0" '.. | objects | select(.expr == $e).verdict' run/summary.json
}
like "each test that ran is an operation" '^ok; fail test_cut_off: ConnectionRefusedError[^;]*$' "$(operations suite)"
is "so is each JSON line, also beside a progress bar" "ok 200; fail 503 busy; unknown slow" "$(operations lines)"
is "a file of an earlier run is ignored" ok "$(operations files)"
is "they count in the metrics" "6 3" "$(jq -r '.requests | "\(.due) \(.failed)"' run/summary.json)"
is "a command starts at \`at\`" true "$(jq -s 'map(select(.workload == "lines" and .type == "op").intended_ns) | min >= 1e9' run/events.jsonl)"
is "silence counts until the exit, but not with JUnit" "true false" "$(jq -rs '[("lines", "suite") as $w |
	.[] | select(.type == "command" and .workload == $w) | .to_ns >= .t_ns] | map(tostring) | join(" ")' run/events.jsonl)"
is "the exit status is judged, unless chaos has interrupted the command" "fail fail unknown" \
	"$(verdict suite) $(verdict killed) $(verdict endless)"
is "it is a metric" "1 0 0 0 139 null" "$(jq -r '.commands | map(.exit_status | tostring) | join(" ")' run/summary.json)"
like "the finding quotes the output" 'suite exited with status 1 .*1 failed, 1 passed, 1 skipped' "$(jq -r '.finding_details[].text' run/summary.json)"
like "missing results are reported" 'workload .silent. wrote no results' "$(cat run/summary.json)"
like "so are those that cannot be parsed" 'workload .lines. wrote 1 result line that could not' "$(cat run/summary.json)"
like "failed tests are named" 'Failed tests: test_cut_off: ConnectionRefusedError' "$(cat run/summary.json)"
like "the log has the output, without secrets" '^the token is \*+$' "$(head -1 run/workloads/lines.log)"
like "so do the results" 'name="token" value="\*+"' "$(cat run/workloads/suite.results)"
is "no file has the secret, and no private copy is left" "" "$(grep -rlF "$TOKEN" run)$(find private -name 'chaos-results-*')"

sed -i -e '/probes:/d' -e '/name: suite/,$d' e.yaml
echo "      - {name: only, timeout: 4m, command: 'true'}" >>e.yaml
"$CHAOS" run e.yaml --out passed >out 2>&1
is "a command needs no results to pass" 0 $? || diag "$(cat out)"
cat >timing.yaml <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 1s
  lab: {nodes: {client: {}}}
  observe:
    workloads:
      - {name: ms, timeout: 4m, sh: true, command: "echo '{\"ok\": false, \"duration\": 900}'"}
      - {name: buffered, timeout: 4m, sh: true, command: "sleep 1.1; yes '{\"ok\": true, \"duration\": 0.01}' | head -n 50"}
  expect: [requests.failed == 0]
END
out=$("$CHAOS" run timing.yaml --out timing 2>&1 | tr -s ' \n' ' ')
like "a run that fails points to durations in milliseconds" 'workload .ms. reported .* not milliseconds' "$out"
like "and to lines that were not flushed" 'workload .buffered. arrived in batches' "$out"
# Each version of the results stays until chaos has read it, which the position of a descriptor shows.
cat >twice.sh <<'END'
await_read()
{
	until find /proc/$PPID/fd -lname "$1" | sed s/fd/fdinfo/ | xargs -r grep -qx "pos:.$(wc -c <"$1")" &&
		find /proc/$PPID/fd -lname "$1" | grep -q .; do
		sleep 0.05
	done
}
line()
{
	echo "{\"ok\": $1, \"duration\": 0, \"start\": $(date +%s), \"error\": \"$2\"}"
}
case $1 in
xml) echo '<testcase name="a"><error>1</error></testcase>' ;;
*) line 'true ' a ;;
esac >"$2"
await_read "$2"
case $1 in
xml) echo '<testcase name="b"><error>2</error></testcase>' >"$2" ;;
same-size) line false b >"$2" ;;
renamed) line false b >"$2.new" && mv "$2.new" "$2" ;;
appended) line false b >>"$2" ;;
throws) echo 'level=error msg="SyntaxError" executor=constant-vus source=stacktrace' ;;
esac
END
sed '/name: ms/,$d' timing.yaml >twice.yaml
for how in xml same-size renamed appended throws; do
	echo "      - {name: $how, timeout: 4m, command: 'sh twice.sh $how \${results}'}"
done >>twice.yaml
rm -r run
"$CHAOS" run twice.yaml --out run >out 2>&1
is "both reports in one file are read" "fail a: 1; fail b: 2" "$(operations xml)"
for how in same-size renamed appended; do
	is "so are the lines of both versions: $how" "ok; fail b" "$(operations $how)"
done
is "results may be missing unless they were appended" "xml same-size renamed" \
	"$(jq -r '[.verdict_reasons[] | capture("`(?<w>.*)` overwrote").w] | join(" ")' run/summary.json)"
like "exceptions of k6 that no failure explains are reported" 'workload .throws. logged 1 exception' "$(cat run/summary.json)"

# The file of `results` has a line of an earlier run, and k6's samples are read only after its log.
echo "{\"ok\": false, \"duration\": 0, \"start\": $(($(date +%s) - 5))}" >ops.jsonl
cat >late.sh <<'END'
echo "{\"ok\": true, \"duration\": 0, \"start\": $(date +%s)}" >>ops.jsonl
END
cat >zone.sh <<'END'
for offset in -1800 1800; do
	echo "{\"ok\": false, \"duration\": 0, \"start\": $(($(date +%s) + offset))}"
done
END
cat >logger.sh <<'END'
echo '{"ok": true, "duration": 0}'
exec >&2
echo 'failed: {"ok": false, "duration": 0}'
echo "failed: {'ok': False, 'duration': 0}"
printf '%s\n' '{"level": "error", "msg": "{\"ok\": false, \"duration\": 0}"}'
END
cat >quotes.sh <<'END'
for _ in 1 2 3; do echo '{"ok": false, "duration": 0}'; echo 'failed: {"ok": false, "duration": 0}' >&2; done
END
cat >grpc.sh <<'END'
echo 'level=error msg="GoError: refused" source=stacktrace'
echo 'running (0m50.0s), 0/7 VUs, 1400 complete and 3 interrupted iterations'
echo '{"type": "Point", "metric": "grpc_req_duration", "data": {"value": 1, "tags": {"status": "0"}}}' >k6.json
for _ in 1 2 3; do echo '{"type": "Point", "metric": "iterations", "data": {"value": 1}}'; done >>k6.json
END
sed '/name: ms/,$d' timing.yaml >late.yaml
cat >>late.yaml <<'END'
      - {name: appends, timeout: 4m, command: sh late.sh, results: ops.jsonl}
      - {name: zone, timeout: 4m, command: sh zone.sh}
      - {name: logger, timeout: 4m, command: sh logger.sh}
      - {name: quotes, timeout: 4m, command: sh quotes.sh}
      - {name: grpc, timeout: 4m, command: sh grpc.sh, results: k6.json}
      - {name: space, timeout: 4m, sh: true, command: "echo '<testcase/>' >${results}"}
END
rm -r run
"$CHAOS" run late.yaml --out "my run" >out 2>&1
mv "my run" run
is "the lines of an earlier run are ignored" ok "$(operations appends)"
is "a time in another zone is an error, unless the line was there before" zone \
	"$(jq -r '[.verdict_reasons[] | capture("`(?<w>.*)` wrote 2 result lines that could not").w] | join(" ")' run/summary.json)"
is "failures that are only in the log are an error" logger \
	"$(jq -r '[.verdict_reasons[] | capture("`(?<w>.*)` wrote 3 result lines that could not").w] | join(" ")' run/summary.json)"
is "a failed connect of k6 counts with \`results\` too" "ok 200; unknown refused" "$(operations grpc)"
like "iterations that k6's log calls interrupted are reported" 'workload .grpc. gave up at least 3 of' "$(cat run/summary.json)"
like "and so are those without a gRPC call" 'workload .grpc. may have had gRPC calls that timed out' "$(cat run/summary.json)"
is "a shell gets a path without spaces" "ok <testcase/>" "$(operations space) $(cat run/workloads/space.results)"
sed -i "s/'true'/absent-program/" e.yaml
like "a program that is not installed is refused" 'e.yaml:[0-9:]+ .absent-program. is not in PATH' "$("$CHAOS" check e.yaml 2>&1)"
for program in absent-program ./absent-program; do
	cat >setup.yaml <<-END
	apiVersion: netchaos.dev/v1alpha1
	kind: Experiment
	spec:
	  duration: 1s
	  systems: [{name: s, workload: {setup: $program, request: {command: 'true'}}}]
	  observe: {workloads: [{name: w, system: s, check: none}]}
	END
	like "so is $program in a \`setup\`" "setup.yaml:[0-9:]+ .$program. is not " "$("$CHAOS" check setup.yaml 2>&1)"
done
sed -i 's|absent-program|./&|' e.yaml
like "a command that cannot start ends the run" 'cannot run ./absent-program: No such file' "$("$CHAOS" run e.yaml --out absent 2>&1)"
finish
