#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# Invariants by command, HTTP and SQL: a wrong result fails, and no result is unknown. A client that retries without an
# idempotency key charges twice in a real PostgreSQL, and with one it does not.
. "$(dirname "$0")/../lib/tap.sh"
need_root
bin=$(printf '%s\n' /usr/lib/postgresql/*/bin | tail -1)
[ -x "$bin/postgres" ] || skip_all "postgresql is not installed"
command -v jq >/dev/null || skip_all "jq is not installed"
tmp=$(mktemp -d "${TMPDIR:-/tmp}/invariants-XXXXXX") || exit 1
trap 'rm -rf "$tmp"' EXIT
trap 'exit 1' HUP INT TERM
chmod 755 "$tmp"
cd "$tmp" || exit 1

as_postgres()
{
	setpriv --reuid postgres --regid postgres --clear-groups "$@"
}
install -d -o postgres pg
as_postgres "$bin/initdb" -D pg -U postgres --no-sync --locale=C -A trust >initdb.log 2>&1
echo 'host all all all trust' >>pg/pg_hba.conf
as_postgres "$bin/postgres" --single -F -D pg >>initdb.log 2>&1 <<<'create table plain (id text); create table keyed (id text unique)'
mkdir -p www/dir && : >www/empty && echo '{"pending": 0, "stuck": 2}' >www/state

# Request N for the path /STATUS/N gets that status.
cat >audit.py <<'END'
import collections, http.server
seen = collections.Counter()
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        status, n = map(int, self.path[1:].split("/"))
        seen[self.path] += 1
        self.send_response(status if seen[self.path] == n else 200)
        self.end_headers()
        self.wfile.write(b"overdrawn" if seen[self.path] == n else b"consistent")
http.server.HTTPServer(("", 80), Handler).serve_forever()
END

# The first evaluation of once-empty has no result. The second must precede the fault, even if the probes are slow to start.
cat >e.yaml <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 6s
  lab:
    nodes:
      db:
        user: postgres
        run: $bin/postgres -D $tmp/pg -F -h '*' -c unix_socket_directories= -c shared_buffers=16MB
        ready: {command: "$bin/pg_isready -h \${ip}", within: 90s}
      web: {run: /usr/bin/python3 -m http.server -d $tmp/www 8080, ready: {tcp: 8080, within: 90s}}
      audit: {run: /usr/bin/python3 $tmp/audit.py, ready: {tcp: 80, within: 90s}}
  systems:
    - name: shop # it charges, and then reports an error
      workload:
        request:
          command: >-
            $bin/psql -h db -U postgres -c "insert into \${workload} values ('\${id}') on conflict do nothing" -c "select 1/0"
  faults:
    - {name: slow, at: 2s, for: 1s, from: web, to: db, delay: 1ms}
  observe:
    workloads:
      - {name: plain, system: shop, check: none, rate: 1/s, for: 4s, timeout: 60s, retry: {policy: immediate, attempts: 2}}
      - {name: keyed, system: shop, check: none, rate: 1/s, for: 4s, timeout: 60s, retry: {policy: immediate, attempts: 2}}
  invariants:
END
# invariant NAME KEYS
invariant()
{
	echo "    - {name: $1, timeout: 60s, $2}" >>e.yaml
}
sql()
{
	echo "sql: {host: db, user: postgres, query: '$1'}"
}
invariant plain "$(sql 'select count(*) - count(distinct id) from plain'), expect: 0"
invariant keyed "$(sql 'select count(*) - count(distinct id) from keyed having count(*) > 0'), expect: 0"
invariant rows "$(sql 'values (1), (2), (7)'), expect: '< 5'"
invariant null-row "$(sql 'values (0), (null)'), expect: 0"
invariant columns "$(sql 'select 0, 37'), expect: 0"
invariant nan-row "$(sql "values (0::float), (''NaN'')"), expect: 0"
invariant boolean "$(sql 'select 1 = 1'), ok: true"
invariant quoted-boolean "$(sql 'select 1 = 1'), ok: 'True'"
invariant no-rows "$(sql 'select 1 where false'), ok: '^\$'"
invariant null-value "$(sql 'values (0), (null)'), value: '([0-9]+)', expect: 0"
invariant only-null "$(sql 'select null'), ok: '^\$'"
invariant committed "$(sql 'begin; select 1; commit'), ok: '^\$'"
invariant no-output "command: 'true', ok: '^\$'"
invariant only-newline "command: echo, ok: '^\$'"
invariant blank-last-line "command: 'echo duplicate; echo', sh: true, ok: '^\$'"
invariant empty-page "http: 'http://web:8080/empty', ok: '^\$'"
invariant ten "$(sql 'select 10'), ok: 0"
invariant cents "$(sql 'select 250.00'), ok: 0.00"
invariant zero-cents "$(sql 'select 0.00'), ok: 0"
invariant negative "$(sql 'select -1.50'), ok: -1.5"
invariant footer "command: 'echo 2; echo 1 row', sh: true, ok: 1"
invariant both "command: echo consistent=false up=true, ok: true"
invariant empty-number "command: 'true', ok: 0"
invariant html-number "command: 'echo \"<h1>Back soon</h1>\"', ok: 0"
invariant empty-boolean "command: echo null, ok: true"
invariant mantissa "command: echo 1e-05, ok: 1"
invariant exponent "command: echo 5e+1, ok: 1"
invariant exponent-0 "command: echo size1.0e+00, ok: 1"
invariant part-of-word "$(sql "select ''unpaid''"), ok: paid"
invariant part-of-name "command: echo not_in_sync node10, ok: node1"
invariant part-of-variable "command: 'echo \${node}0', ok: '\${node}'"
invariant variable "command: 'echo is \${node}.', ok: '\${node}'"
invariant crlf "command: 'printf \"n=1\\r\\nn=0\"', sh: true, value: '^n=(\\d+)\$', expect: 0"
invariant fraction "command: echo lag 1.0s, ok: 0s"
invariant sentence "command: echo it is paid., ok: paid"
invariant false-key "command: 'echo {\\\"paid\\\":false} paid=False \\\"paid\\\" : \\\"false\\\"', sh: true, ok: paid"
invariant hyphen "command: echo not-paid, ok: paid"
invariant true-key "command: 'echo {\\\"paid\\\": true}', sh: true, ok: paid"
invariant negated "command: echo It is NOT paid, ok: paid"
invariant not-negated "command: echo not shipped but knot paid, ok: paid"
invariant python-boolean "command: echo True, ok: true"
invariant several "command: echo overdrawn 3 of 12, ok: 0"
invariant quoted "command: echo 10 0.5, ok: '0'"
invariant quoted-decimal "command: echo 250.00, ok: '0.00'"
invariant quoted-negative "command: echo -15, ok: '-1'"
invariant whole-lines "command: 'echo a 0; echo b 5; echo c 0', sh: true, value: '^\\w+ (\\d+)\\s', expect: 0"
invariant copy "$(sql 'copy (select 0) to stdout'), expect: 0"
invariant each-row "$(sql 'values (true), (false)'), ok: '^t'"
invariant all-rows "$(sql 'values (true), (true)'), ok: '^t'"
invariant int64 "$(sql 'select 9007199254740993'), expect: 9007199254740992"
invariant no-table "$(sql 'select count(*) from absent'), expect: 0"
invariant pending "http: 'http://web:8080/state', value: '\"pending\": ([0-9]+)', expect: 0"
invariant stuck "http: 'http://web:8080/state', value: '\"stuck\": ([0-9]+)', expect: '<= 1'"
invariant pattern "http: 'http://web:8080/state', ok: balanced"
invariant error-page "http: 'http://web:8080/absent', ok: '.'"
# The server redirects the name of a directory to its listing.
invariant redirected "http: {url: 'http://web:8080/dir', follow_redirects: true}"
invariant not-followed "http: 'http://web:8080/dir'"
invariant refused "http: 'http://web:9/'"
invariant status-1 "command: 'false'"
invariant status-127 "command: ./absent-program, sh: true"
invariant no-number "command: echo none, expect: 0"
invariant other-line "command: 'echo 12; echo -1,200', sh: true, expect: '>= 0'"
invariant blank-line "command: 'echo 12; echo; echo 3', sh: true, expect: '>= 0'"
invariant too-large "command: 'yes 0000000 | head -n 600000; echo 7', sh: true, expect: 0"
invariant count-0 "command: grep -c absent /dev/null, expect: 0"
invariant count-error "command: 'echo failed; echo 0; false', sh: true, expect: 0"
invariant by-name "command: $bin/pg_isready -t 50 -h db"
# These count their own evaluations, so that they do not depend on time.
count="sh: true, command: 'echo >>$tmp/\${workload}.n; wc -l <$tmp/\${workload}.n'"
invariant once-wrong "$count, expect: '!= 1', when: always"
invariant once-text "${count%\'} | sed -e s/^1\$/MISMATCH/ -e s/^[0-9][0-9]*/0/', ok: 0, when: always"
invariant once-empty "${count%\'} | sed -e /^1\$/d -e s/^[0-9][0-9]*/0/', ok: 0, when: always"
invariant once-status-1 "${count%\'} | grep -vx 1 || { echo 3 overdrawn; exit 1; }', ok: '^[0-9]+\$', when: always"
invariant once-status-7 "${count%\'} | grep -vx 1 || exit 7', ok: '^[0-9]+\$', when: always"
invariant once-both "${count%\'} | sed -e s/^1\$/true,false/ -e s/^[0-9][0-9]*/true/', ok: true, when: always"
invariant once-several "${count%\'} | sed -e s/^1\$/x0,3/ -e s/^[0-9][0-9]*/0/ -e s/x//', ok: 0, when: always"
invariant once-409 "http: 'http://audit/409/2', ok: consistent, when: always"
invariant once-503 "http: 'http://audit/503/2', ok: consistent, when: always"
invariant starting "http: 'http://audit/404/1', ok: consistent, when: always"
invariant once-429 "http: 'http://audit/429/2', ok: consistent, when: always"
invariant empty-pipeline "command: 'false | cat', sh: true, ok: paid"
invariant empty-word "command: 'true', ok: paid"
invariant silent-always "command: 'false | grep -q paid', sh: true, when: always"
invariant silent-end "command: 'false | grep -q paid', sh: true"
invariant http-code "command: 'echo 502 # %{http_code}', sh: true, ok: 200"
invariant other-word "command: 'echo OK: failed jobs 0', ok: OK"
invariant proxy-page "command: 'echo \"<h1>502 Bad Gateway</h1>\"', ok: paid"
invariant curl-error "command: 'echo \"curl: (52) Empty reply from server\"', ok: 0"
invariant always "$count, expect: '> 0', when: always"
invariant settles "${count%\'} | sed s/^[0-9][0-9].*/9/', expect: '> 2'"
invariant still-rising "${count%\'} | sed s/^[0-9][0-9].*/10/', expect: '< 10'"
invariant drains "${count%\'}; echo end', ok: '^(9|[0-9]{2,})\$'"
invariant restored "$count, expect: '> 2', within: 10m"
invariant too-late "command: 'false', within: 1ms"

"$CHAOS" run e.yaml --out run >out 2>&1
is "the run fails" 1 $? || diag "$(cat out)"

while read -r name expected; do
	is "$name: $expected" "$expected" "$(jq -r --arg n "$name" '.invariants[] | select(.name == $n) | .verdict // "unknown"' run/summary.json)"
done <<'END'
plain fail
false-key fail
true-key pass
empty-pipeline unknown
empty-word unknown
silent-always unknown
silent-end fail
http-code unknown
other-word pass
proxy-page unknown
negated fail
not-negated pass
python-boolean pass
several unknown
part-of-variable fail
variable pass
keyed pass
rows fail
null-row unknown
columns unknown
nan-row unknown
boolean pass
quoted-boolean pass
no-rows pass
null-value unknown
only-null fail
committed unknown
no-output pass
only-newline pass
blank-last-line fail
empty-page pass
ten fail
cents fail
zero-cents pass
negative pass
mantissa fail
exponent fail
exponent-0 pass
part-of-word fail
part-of-name fail
hyphen fail
fraction fail
sentence pass
crlf fail
quoted fail
quoted-decimal fail
quoted-negative fail
whole-lines fail
footer unknown
both unknown
once-text unknown
once-empty pass
once-status-1 unknown
once-status-7 pass
once-both unknown
once-several unknown
once-409 unknown
once-503 unknown
once-429 pass
starting pass
curl-error unknown
empty-number unknown
html-number unknown
empty-boolean unknown
copy unknown
each-row fail
all-rows pass
int64 fail
no-table unknown
pending pass
stuck fail
pattern fail
error-page unknown
redirected pass
not-followed fail
refused unknown
status-1 fail
status-127 unknown
no-number unknown
other-line unknown
blank-line pass
too-large unknown
count-0 pass
count-error unknown
by-name pass
once-wrong fail
always pass
settles pass
still-rising fail
drains pass
restored pass
too-late fail
END
like "the finding has the wrong result" 'Invariant stuck was violated at the end: expected <= 1, found 2; .*settle:' "$(jq -r '.finding_details[].text' run/summary.json)"
is "the time until it was true is that of its third evaluation" true "$(jq -n --slurpfile e run/events.jsonl --slurpfile s run/summary.json '
	($e | map(select(.probe == "restored"))[2].t_ns / 1e9) - $s[0].faults[0].cleared_at_s -
	($s[0].invariants[] | select(.name == "restored").time_s) | fabs < 0.01')"

# The harm appears only when the queue drains, after 25 evaluations, which is long after the clients have stopped.
cat >late.yaml <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 1s
  lab: {nodes: {n1: {}}}
  faults: [{at: 0s, to: n1, command: touch $tmp/queue}]
  invariants:
    - {name: drains, sh: true, command: 'echo >>$tmp/queue; test \$(wc -l <$tmp/queue) -gt 25', every: 250ms, within: 60s}
    - {name: harmless, sh: true, command: 'test \$(wc -l <$tmp/queue) -le 25'}
END
"$CHAOS" run late.yaml --out late >out 2>&1
is "an invariant of the end waits for one with \`within\`" "drains=pass harmless=fail" \
	"$(jq -r '[.invariants[] | "\(.name)=\(.verdict)"] | join(" ")' late/summary.json)" || diag "$(cat out)"

# A query that is sent before the second heal hangs for longer than `within`.
cat >overlap.yaml <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 8s
  lab: {nodes: {n1: {}}}
  faults:
    - {name: first, at: 0s, to: n1, command: "true"}
    - name: second
      at: 500ms
      to: n1
      command: {sh: true, run: 'until test -e $tmp/asked; do sleep 0.1; done; touch $tmp/repaired'}
  invariants: [{name: rule, sh: true, command: 'test -e $tmp/repaired || { touch $tmp/asked; sleep 100; }', timeout: 2m, within: 60s}]
END
"$CHAOS" run overlap.yaml --out overlap >out 2>&1
is "a query that hangs does not delay the first one after a heal" pass "$(jq -r '.invariants[0].verdict' overlap/summary.json)" || diag "$(cat out)"

# The rule is false from 3.5 s before the clients stop until 5 s after, which is longer than an invariant of the end waits.
# A stall of 2 s at either end of that time leaves the measured time between 6 s and `within`.
cat >relay.yaml <<END
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
spec:
  duration: 11s
  lab: {nodes: {n1: {}}}
  systems: [{name: shop, workload: {request: {command: "true"}}}]
  faults: [{at: 0s, to: n1, command: touch $tmp/start}]
  observe: {workloads: [{name: w, system: shop, check: none, rate: 5/s}]}
  invariants: [{name: empty, sh: true, command: 'test -z "\$(find $tmp/start -mmin +0.125 -mmin -0.267)"', within: 12s}]
END
sed '/faults:/d; s/duration: 11s/duration: 1s/; s/-mmin +0.125 -mmin -0.267/-mmin -0.12/' relay.yaml >control.yaml
touch "$tmp/start"
"$CHAOS" run control.yaml --out control >out 2>&1
is "without a fault, \`within\` counts from the start" pass "$(jq -r '.invariants[0].verdict' control/summary.json)" || diag "$(cat out)"
# The rule is false for 3 s from its first evaluation, however long chaos takes to start.
sed -i "s/within: 12s/within: 500ms/; s/-mmin -0.12/-mmin -0.05/; s,'test -z,'test -e $tmp/start || touch $tmp/start; test -z," control.yaml
rm "$tmp/start"
"$CHAOS" run control.yaml --out too-slow >out 2>&1
is "and is a limit" fail "$(jq -r '.invariants[0].verdict' too-slow/summary.json)" || diag "$(cat out)"
sed 's/duration: 1s/duration: 7s/; s/within: 500ms/within: 5s/; s/-mmin -0.05/-false/' control.yaml >steady.yaml
"$CHAOS" run steady.yaml --out steady >out 2>&1
is "a run may be longer than that" pass "$(jq -r '.invariants[0].verdict' steady/summary.json)" || diag "$(cat out)"
"$CHAOS" run relay.yaml --out relay >out 2>&1
is "a relapse at the end of the load has all of \`within\`" "pass true" \
	"$(jq -r '.invariants[0] | "\(.verdict) \(.time_s > 6)"' relay/summary.json)" || diag "$(cat out)"
finish
