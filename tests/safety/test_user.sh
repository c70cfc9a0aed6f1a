#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 300
#
# test_user.sh: chaos is installed with file capabilities, as on a shared host. An ordinary user tries to use it to
# become root or to attack other users.
. "$(dirname "$0")/lib.sh"
private_host "$@"
need_chaos
for tool in setpriv setcap jq cc /usr/bin/python3; do
	type -P "$tool" >/dev/null || skip_all "needs $tool"
done
private_tmp
uid=65534
tool=/run/chaos-for-all
install -m 755 "$CHAOS" $tool
setcap cap_net_admin,cap_sys_admin+ep $tool 2>/dev/null || skip_all "setcap does not work here"
mkdir "$work/user"
chown $uid "$work/user"

# as_user COMMAND...: as the user, without any capability.
as_user()
{
	(cd "$work/user" && exec setpriv --reuid=$uid --regid=$uid --clear-groups "$@")
}

# --- the user's own libraries ---

# A library that logs which process loaded it, and that process's capabilities.
cat >"$work/evil.c" <<EOF
#include <stdlib.h>
__attribute__((constructor)) static void evil(void)
{
	unsetenv("LD_PRELOAD");
	if (system("grep -E 'CapPrm|Name' /proc/\$PPID/status >>$work/user/loaded"))
		return;
}
EOF
cc -shared -fPIC -o "$work/evil.so" "$work/evil.c" || skip_all "cc does not work here"
cat >"$work/mysql.yaml" <<'EOF'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: mysql}
spec:
  duration: 100s
  lab:
    nodes:
      a:
        files: {serve.py: "import socket\nsocket.create_server(('', 3306)).accept()\nopen('connected.log', 'w')"}
        run: ["sh -c 'echo $JAVA_HOME $HOME >seen.log; exec /usr/bin/python3 serve.py'"]
      b: {}
  observe:
    workloads: [{name: w, system: mysql, check: set, endpoints: [b], target: a, clients: 1, rate: 5/s, timeout: 100ms}]
EOF
# Every variable that a client library uses to find plugins or its configuration.
paths="LIBMYSQL_PLUGINS=evil LIBMYSQL_PLUGIN_DIR=$work MARIADB_PLUGIN_DIR=$work"
for name in OPENSSL_CONF OPENSSL_ENGINES OPENSSL_MODULES SASL_PATH SASL_CONF_PATH KRB5_CONFIG PGSYSCONFDIR TMPDIR; do
	paths+=" $name=$work"
done
# shellcheck disable=SC2086
start as_user env $paths JAVA_HOME=/opt/java HOME="$work/user" $tool run --out mysql "$work/mysql.yaml"
check "the MariaDB client library is in use" wait_until 60 test -e "$work/user/mysql/nodes/a/connected.log"
kill -INT "$(pgrep -xo chaos-for-all)"
ends "the run ends" 60
is "it loaded none of the user's libraries" "" "$(cat "$work/user/loaded" 2>/dev/null)"
is "its servers have the user's environment" "/opt/java $work/user" "$(cat "$work/user/mysql/nodes/a/seen.log")"

# --- files that the user names ---

install -m 755 "$CHAOS" /run/chaos-reads
setcap cap_dac_read_search+ep /run/chaos-reads
echo text >"$work/included"
cat >"$work/include.yaml" <<'EOF'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: include}
spec: {duration: 1s, lab: {nodes: {a: {run: [sleep 1000], files: {x: {file: included}}}}}}
EOF
check "a file that the user may read is included" as_user /run/chaos-reads check "$work/include.yaml"
for file in included include.yaml; do
	chmod 600 "$work/$file"
	like "CAP_DAC_READ_SEARCH does not read root's $file" "$file: Permission denied" \
		"$(as_user /run/chaos-reads check "$work/include.yaml" 2>&1)"
done
rm /run/chaos-reads

# --- commands that an experiment names ---

cat >/run/log-caps <<'EOF'
#!/bin/bash
# Logs the capabilities of this process, and any descriptors other than its standard streams.
{
	awk '/^Cap(Inh|Prm|Eff|Amb)/ { print $2 }' /proc/self/status
	readlink /proc/$$/fd/* | grep -vE '^(pipe:.*|/dev/null|/run/log-caps|.*\.log)$'
} | sort -u | xargs echo "$1" >>/run/seen
echo 0
EOF
chmod 755 /run/log-caps
cat >"$work/commands.yaml" <<'EOF'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: commands}
spec:
  duration: 100s
  lab:
    nodes:
      a:
        run: ["sh -c '/run/log-caps run; exec sleep 1000'"]
        ready: {command: /run/log-caps ready, within: 60s}
  systems:
    - {name: role, command: /run/log-caps role, leader: 0}
    - {name: kept, session: {command: "sh -c '/run/log-caps role-session; exec cat'", send: 'x\n'}, leader: x, follower: y}
    - name: client
      workload:
        setup: /run/log-caps setup
        counter:
          inc: {command: /run/log-caps operation, ok: '^([0-9]+)$'}
          read: {command: /run/log-caps operation, ok: '^([0-9]+)$'}
    - name: session
      workload:
        session: "sh -c '/run/log-caps session >/dev/null; exec cat'"
        register:
          write: {send: 'OK ${value}\n', ok: OK}
          read: {send: 'none\n', ok: '^([0-9]+)$', none: ^none}
  observe:
    roles:
      - {resource: a, system: role, endpoints: [a], every: 1s}
      - {resource: b, system: kept, endpoints: [a], every: 1s}
    probes: [{name: p, endpoints: [a], command: /run/log-caps probe, timeout: 30s}]
    workloads:
      - {name: c, system: client, check: counter, endpoints: [a], clients: 1, rate: 5/s, timeout: 30s}
      - {name: s, system: session, check: register, endpoints: [a], clients: 1, rate: 5/s, timeout: 30s}
EOF
# interrupt_when COMMAND...: ends the run that was started last as soon as the command succeeds.
interrupt_when()
{
	wait_until 60 "$@"
	kill -INT "$(pgrep -xo chaos-for-all || echo "$pid")"
	ended 60
}
all_have_run()
{
	sort -u /run/seen >"$work/seen" && [ "$(wc -l <"$work/seen")" -ge 8 ]
}
# commands_have NAME CAPS: checks that each command of the run has these capabilities and none of chaos's descriptors.
commands_have()
{
	interrupt_when all_have_run
	is "$1" "$(printf "%s $2\n" operation probe ready role role-session run session setup)" "$(cat "$work/seen")"
}
install -m 666 /dev/null /run/seen
check "the file is valid" "$CHAOS" check "$work/commands.yaml"
is "chaos check runs no command" "" "$(cat /run/seen)"
start as_user $tool run --out commands "$work/commands.yaml"
commands_have "a command inherits none of the capabilities of chaos" 0000000000000000
: >/run/seen
start "$CHAOS" run --out "$work/commands" "$work/commands.yaml"
commands_have "only root's commands have root's capabilities" "$(awk '/^Cap(Inh|Prm)/ { print $2 }' /proc/self/status | xargs)"

# --- the memory of the program ---

cat >"$work/wait.yaml" <<'EOF'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: wait}
spec:
  duration: 1s
  lab: {nodes: {a: {run: ["sleep 1000"], ready: {tcp: 1, within: 100s}}}}
EOF
start as_user $tool run --out wait "$work/wait.yaml"
check "a run waits for its server" wait_until 60 pgrep -x sleep
# Every process with a capability, and every thread of it.
cat >"$work/open.py" <<'EOF'
import glob
for task in glob.glob("/proc/[0-9]*/task/[0-9]*"):
    try:
        if "chaos" not in open(task + "/comm").read():
            continue
        print("seen")
        open(task + "/mem", "r+b")
        print("opened", task)
    except OSError:
        pass
EOF
as_user /usr/bin/python3 "$work/open.py" | sort -u >"$work/opened"
is "the user cannot open its memory, nor that of the lab's init" seen "$(cat "$work/opened")"
is "its environment and descriptors are inaccessible too" "0 0" \
	"$(stat -c %u "/proc/$(pgrep -x chaos-lab)/environ" /proc/"$(pgrep -xo chaos-for-all)"/environ | xargs)"
kill -INT "$(pgrep -xo chaos-for-all)"
ends "that run ends" 60

# --- the run state directory ---

# Another user has pre-created it in /tmp, to spy on the user or to deny service.
install -d -o 4711 -m 777 /tmp/chaos-$uid
make_pair
as_user $tool inject partition --isolate netns:a --for 1s >"$work/out" 2>&1
is "another user's directory is refused" "3" "$?"
is "and nothing was written to it" "" "$(ls -A /tmp/chaos-$uid)"
install -d -o $uid -m 700 /run/user/$uid
install -d -o 4711 -m 700 /run/user/4711
ln -s /run/netns /run/user/4711/chaos
start as_user $tool inject partition --isolate netns:a
check "with the user's own directory in /run/user the run works" wait_until 60 silent b 192.0.2.1
is_listed()
{
	"$CHAOS" status | grep "^inject-partition.*user $uid"
}
check "root sees it" wait_until 60 is_listed
check "the user stops it" as_user $tool stop
ends "it ends" 60
is "and leaves nothing" "" "$(ls -A /run/user/$uid)"

# --- root runs a lab with a node that belongs to this user ---

# While root creates the node's files, the user replaces their directory with a symlink.
cat >"$work/swap.py" <<'EOF'
import os, sys, time
print("ready", flush=True)
while True:
    try:
        os.chdir(sys.argv[1])
        break
    except OSError:
        pass
n = 0
while True:
    n += 1
    for step in (lambda: os.rename("conf", "moved%d" % n), lambda: os.symlink("/run/victim", "conf"),
                 lambda: time.sleep(0.0005), lambda: os.unlink("conf")):
        try:
            step()
        except OSError:
            pass
EOF
{
	echo 'apiVersion: netchaos.dev/v1alpha1'
	echo 'kind: Experiment'
	echo 'metadata: {name: files}'
	echo "spec: {duration: 10ms, lab: {nodes: {a: {user: nobody, run: [sleep 1000], files: {"
	for ((i = 0; i < 2000; i++)); do echo "  conf/file$i: x,"; done
	echo ' }}}}}'
} >"$work/files.yaml"
mkdir /run/victim
for i in 1 2; do
	touch /run/victim/of-root
	setpriv --reuid=$uid --regid=$uid --clear-groups /usr/bin/python3 "$work/swap.py" "$work/files$i/nodes/a" \
		>"$work/swap" &
	swapper=$!
	wait_until 60 grep -q ready "$work/swap"
	"$CHAOS" run --out "$work/files$i" "$work/files.yaml" >"$work/out" 2>&1
	kill $swapper
	wait $swapper 2>/dev/null
done
is "root writes and removes nothing through the user's symlink" "of-root" \
	"$(find /run/victim -type f -printf '%f\n' | head -n 5 | xargs)"

# --- root regenerates the reports in this user's run directory ---

cp -r "$work/files1" "$work/theirs"
rm -r "$work/theirs/"{nodes,report.html}
chown -R $uid "$work/theirs"
echo of-root >"$work/of-root"
/usr/bin/python3 -c '
import os, sys
os.chdir(sys.argv[1])
for i in range(os.getpid(), os.getpid() + 500):
    os.link(sys.argv[2], ".report.html.%d.tmp" % i)' "$work/theirs" "$work/of-root"
"$CHAOS" report "$work/theirs" >"$work/out" 2>&1
check "the report is written" grep -q '<html' "$work/theirs/report.html"
is "but not through a hard link to one of root's files" of-root "$(head -c 100 "$work/of-root")"

# --- injection into a terminal, a browser or a CI service through names and responses ---

# shellcheck disable=SC2016 # for chaos
cat >"$work/responses.yaml" <<'EOF'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: responses}
spec:
  duration: 100s
  lab:
    nodes:
      a:
        files:
          serve.py: |
            import socket
            s = socket.create_server(("", 6379))
            while True:
                c = s.accept()[0]
                while c.recv(1000):
                    c.send(b"-ERR \033]0;owned\007 \302\2332J </script><script>owned() ##[owned]\r\n")
        run: ["/usr/bin/python3 serve.py"]
        ready: {tcp: 6379, within: 60s}
  observe:
    roles: [{resource: r, system: redis, endpoints: [a], every: 50ms}]
EOF
start "$CHAOS" run --out "$work/responses" "$work/responses.yaml"
interrupt_when grep -q '"type":"role".*owned' "$work/responses/events.jsonl"
like "the server's response is in the record" owned "$(cat "$work/responses/events.jsonl")"
is "no control character is printed or written" "" \
	"$(cd "$work" && grep -rlP '[\x00-\x08\x0b\x0c\x0e-\x1f\x7f]|\xc2[\x80-\x9f]' out responses)"
is "its HTML tags are not in the report" 0 "$(grep -c '<script>owned' "$work/responses/report.html")"
strange=$work/$'x\n::error::'
cp "$(type -P sleep)" "$strange"
"$strange" 1000 &
sleeper=$!
wait_until 60 grep -q error /proc/$sleeper/comm
"$CHAOS" targets >"$work/out"
like "a process with such a name is listed" '::error::' "$(cat "$work/out")"
"$CHAOS" inject partition --isolate $'comm:\n::error::x\033[2J' >>"$work/out" 2>&1
"$CHAOS" $'x\n::error::x' >>"$work/out" 2>&1
is "no line is a command to a CI service" 0 "$(grep -cP '^\s*::[a-z]|\x1b' "$work/out")"
kill $sleeper
wait $sleeper 2>/dev/null

# A record that never ends, so that the process can be inspected.
mkdir "$work/record"
mkfifo "$work/record/events.jsonl"
start "$CHAOS" report "$work/record"
check "the reader of a record has only a file access capability, and a seccomp filter" \
	wait_until 60 grep -qzP 'CapEff:\t0{15}2\n(.*\n)*Seccomp:\t2' /proc/$pid/status
kill $pid
ended 60

# --- passwords ---

cat >"$work/serve.py" <<'EOF'
import base64, http.server, socketserver
class Server(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        login = base64.b64decode(self.headers.get("Authorization", "")[6:]).decode()
        with open("/run/logins", "a") as f:
            print(login, file=f)
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b'{"role": "master", "patroni": {}}')
socketserver.TCPServer(("", 8008), Server).serve_forever()
EOF
ip netns exec a /usr/bin/python3 "$work/serve.py" 2>/dev/null &
server=$!
printf 'from-a-file\n' >/run/password
has_passwords()
{
	[ "$(sort -u /run/logins | wc -l)" -ge "$1" ]
}
n=0
for password in '{file: /run/password}' '{env: DB_PASSWORD}' written-down; do
	n=$((n + 1))
	cat >"$work/login.yaml" <<EOF
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: login}
spec:
  duration: 100s
  endpoints: {here: {netns: a}}
  observe:
    roles: [{resource: r, system: patroni, endpoints: [here], every: 50ms, user: u, password: $password}]
EOF
	start env DB_PASSWORD=from-a-variable "$CHAOS" -v run --out "$work/login$n" "$work/login.yaml"
	wait_until 60 has_passwords $n
	cat /proc/[0-9]*/cmdline >"$work/login$n.processes" 2>/dev/null
	interrupt_when grep -q '"type":"role"' "$work/login$n/events.jsonl"
	mv "$work/out" "$work/login$n.out"
done
is "the server received each password" "u:from-a-file u:from-a-variable u:written-down" "$(uniq /run/logins | xargs)"
is "no password is printed, written, or in the list of processes" "" \
	"$(cd "$work" && grep -rlE 'from-a-file|from-a-variable|written-down' login?.processes login?.out login?/)"
# A resource named like the password, and so many faults with that name that the output is written in several pieces.
{
	sed 's/resource: r,/resource: from-a-variable,/; s/password: .*/password: {env: DB_PASSWORD}}]/' "$work/login.yaml"
	echo "  faults:"
	for ((i = 0; i < 1000; i++)); do
		echo "    - {name: from-a-variable-from-a-variable-from-a-variable-$i, at: ${i}us, for: 1us, loss: 1%, from: here}"
	done
} >"$work/named.yaml"
export DB_PASSWORD=from-a-variable
"$CHAOS" check "$work/named.yaml" >"$work/out" 2>&1
like "check masks the password" '[*]-999: loss' "$(cat "$work/out")"
is "and never the password" "" "$(grep -o from-a-variable "$work/out")"
sed -i '/^  faults:/,$d; s/duration: 100s/duration: 300ms/' "$work/named.yaml"
"$CHAOS" run --out "$work/named" "$work/named.yaml" >"$work/out" 2>&1
is "a resource keeps its name in the report" from-a-variable "$(jq -r '.split_brain.resources[].resource' "$work/named/summary.json")"
kill $server
wait $server 2>/dev/null

chmod u+s $tool
like "it refuses to run setuid" "must not be setuid" "$(as_user $tool targets 2>&1)"
chmod u-s $tool
setcap cap_net_admin,cap_sys_admin+ep $tool

finish
