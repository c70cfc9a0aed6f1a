#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 900
# cpus: 1
#
# use_cases.sh: common use cases, each with its command and its effect on real servers (nginx, Redis and PostgreSQL).
# They come from users' questions about netem, Toxiproxy, Pumba and Chaos Mesh.
#
# Three lanes run in parallel, and each takes every third case. A lane has its own bridge with `app` (clients), `db`
# (Redis, PostgreSQL) and `web` (nginx).
# shellcheck source=../lib/tap.sh disable=SC2016
. "$(dirname "$0")/../lib/tap.sh"
need_root
for program in nginx redis-server redis-cli psql curl nft dnsmasq dig; do
	command -v $program >/dev/null || skip_all "no $program"
done
lanes=3 self=$(realpath "$0")

# need WHAT COMMAND EFFECT: checks that EFFECT is true while the fault of `chaos inject COMMAND` is active.
table()
{
	# --- latency ---
	need "a slow database" 'delay 700ms --to netns:db' 'slow set && fast get'
	need "... for one client" 'delay 700ms --from netns:app --to netns:db' 'slow set && fast set web'
	need "... only its responses" 'delay 700ms --from netns:db --to netns:app' 'slow set'
	need "... half of it each way" 'delay 350ms --from netns:app --to netns:db --direction both' 'slow set'
	need "... with jitter" 'delay 750ms 20ms --to netns:db' 'slow set'
	need "... normally distributed, as on the internet" 'delay 750ms 10ms 25% --distribution normal --to netns:db' 'slow set'
	need "... slower and slower" 'delay 0ms..2s --ramp 20s --to netns:db' 'fast set && sleep 4 && slow set'
	need "one port is slow" 'delay 700ms --from netns:app --port 6379' 'slow set && fast get'
	need "all ports but one are slow" "delay 700ms --from netns:app --port '!6379'" 'fast set && slow get'
	need "an address is slow" 'delay 700ms --from netns:app --to 192.0.2.2' 'slow set && fast get'
	need "an address and port" 'delay 700ms --from netns:app --to 192.0.2.2:6379' 'slow set && fast get'
	need "a name from /etc/hosts" 'delay 700ms --from netns:app --to host:cache.example' 'slow set && fast get'
	need "several at once" 'delay 700ms --from netns:app --to 192.0.2.2 --to 192.0.2.3' 'slow set && slow get'
	need "a subnet except one address" 'delay 700ms --from netns:app --to cidr:192.0.2.0/24 --not cidr:192.0.2.3' 'slow set && fast get'
	need "a device" 'delay 700ms --from interface:db/eth0' 'slow set && fast get'
	need "IPv6 is slow" 'delay 700ms --from netns:app --to cidr:::/0' 'slow get [fd00:2::3] && fast get'
	need "IPv4 is slow" 'delay 700ms --from netns:app --to cidr:0.0.0.0/0' 'fast get [fd00:2::3] && slow get'
	need "large packets are delayed" 'delay 700ms --from netns:web --length 1000..' 'slow big && fast get'
	need "a server that shares its namespace" 'delay 700ms --to pid:$redis' 'slow set && fast sql'
	need "... by its name" 'delay 700ms --to comm:$name' 'slow set && fast sql'
	need "... by its arguments" 'delay 700ms --to "args:../$name *"' 'slow set && fast sql'
	need "... by its user" 'delay 700ms --to user:$name' 'fast set && slow sql'
	need "one of several clients on a host" 'delay 700ms --from pid:$pool' 'slow pool && fast set'
	need "two processes on 127.0.0.1" 'delay 700ms --from pid:$loopback --to pid:$redis' 'slow loopback && fast set'
	need "a service behind a published port" 'delay 700ms --from netns:app --to netns:web --port 8080' 'slow get 192.0.2.3:8080'
	need "responses from a virtual address" 'delay 700ms --from netns:web --to netns:app' 'slow get 198.51.100.9'
	need "requests to a virtual address" 'delay 700ms --from netns:app --to 198.51.100.9' 'slow get 198.51.100.9'

	# --- outages ---
	need "two hosts are partitioned" 'partition --from netns:app --to netns:db' 'fails set && works set web'
	need "one host is isolated" 'partition --isolate netns:db' 'fails set && fails set web && works get'
	need "... except from its monitoring" 'partition --isolate netns:db --not netns:web' 'fails set && works set web'
	need "... as if its cable were unplugged" 'partition --l2 --isolate netns:db' 'fails set && unplugged'
	need "one way only" 'partition --from netns:app --to netns:db --direction to --port 6379' 'fails set && pings db app'
	need "one port is blocked" 'partition --to netns:db --port 6379' 'fails set && works sql'
	need "all ports but one are blocked" "partition --isolate netns:db --port '!6379'" 'works set && fails sql'
	need "DNS is blocked, the rest works" 'partition --from netns:app --port 53/udp' 'fails name && works get'
	need "no new connections, established ones continue" 'partition --to netns:db --state new' 'fails set && works pool'
	need "a firewall that has lost its connection state" 'partition --to netns:db --connections existing' 'works set && fails pool'
	need "SYNs are lost" 'loss 100% --to netns:db --tcp-flags syn,!ack' 'fails set && works pool'
	need "no ping" 'loss 100% --to netns:db --proto icmp' 'works set && ! pings app db'
	need "packets with a DSCP mark are lost" 'loss 100% --to netns:db --dscp ef' '! pings app db -Q 0xb8 && pings app db'
	need "large transfers hang" 'mtu 1000 --from netns:web' 'works get && fails big'
	need "... unless the sender gets ICMP errors" 'mtu 1000 --icmp --from netns:web' 'works big && in_ web ip route get 192.0.2.1 | grep "mtu 1000"'
	need "connections hang after 64 kB" 'partition --from netns:web --after 64kb --to netns:app --direction to' 'works get && fails big'
	need "some HTTP requests are slow" 'delay 700ms --http "GET /b*" --to netns:web' 'slow big && fast get'
	need "some HTTP requests fail" 'reset --http "/big" --to netns:web' 'works get && fails big'
	need "the responses to some are lost" 'partition --http GET --from netns:app --to netns:web --direction from' 'fails get'
	need "a server that is down" 'reject --to netns:db' 'refused set'
	need "... for everybody" 'reject --isolate netns:db' 'refused set && refused set web'
	need "... in TCP and UDP" 'reset reject --to netns:db' 'refused set'
	need "connections are reset" 'reset --to netns:db' 'refused set'
	need "... idle ones of a pool too" 'reset --connections existing --to netns:db' 'fails pool && works set'
	need "some connections fail" 'reset --connections 50% --to netns:db' 'some set'
	need "... the same in short form" 'reset 50% --to netns:db' 'some set'
	need "some connections hang" 'partition --connections 50% --to netns:db' 'some set'

	# --- degraded links ---
	need "packet loss" 'loss 50 --from netns:app --to netns:db' 'ping_replies 40 3 37'
	# The chance of no loss in 80 packets is (5/6)^80, once in two million runs.
	need "... in bursts" 'loss 40% --burst 4 --from netns:app --to netns:db' 'ping_replies 80 1 79'
	need "... every second packet" 'loss --nth 2 --from netns:app --to netns:db --proto icmp' 'ping_replies 10 5 5'
	need "... the first three" 'loss --first 3 --from netns:app --to netns:db --proto icmp' 'ping_replies 10 7 7'
	need "... with a Gilbert-Elliott model" 'loss gemodel 30% 30% --from netns:app --to netns:db' 'ping_replies 80 2 79'
	need "corrupted packets" 'corrupt 100% --to netns:db' 'fails set'
	need "corruption that checksums do not detect" 'corrupt 100% --kind silent --from netns:web --to netns:app' corrupted
	need "duplicates" 'duplicate 100% --from netns:app --to netns:db' 'ping_prints DUP -c 5 -W 30'
	need "reordered packets" 'reorder 50% --latency 30ms --from netns:app --to netns:db' reordered
	need "a slow link" 'rate 2mbit --from netns:web --to netns:app' 'slow big && fast get'
	need "... with a slower downlink" 'rate 100mbit --from netns:app --to netns:web --back 2mbit' 'slow big'
	need "... with high latency and loss" 'delay 350ms loss 1% rate 20mbit --from netns:app --to netns:web --direction both' 'slow get'
	need "too many hops" 'ttl 5 --from netns:db --to netns:app' 'ping_prints ttl=5 -W 30'
	need "a congested link (ECN)" 'ecn 100% --from netns:app --to netns:db' marked

	# --- timing ---
	need "periodically" 'partition --from netns:app --to netns:db --every 3s --for 1500ms' comes_and_goes
	need "for a while" 'partition --from netns:app --to netns:db --for 4s' 'fails set && wait_until 60 works set'
	need "in a script" 'partition --from netns:app --to netns:db --detach' 'fails set'
	need "a peer of the database, with a seed" 'loss 100% --seed 7 --from netns:web --to netns:db' 'fails set web && works set'
}

# --- clients --------------------------------------------------------------------------------------------

in_()
{
	local ns=$1

	shift
	nsenter "--net=/run/netns/$ns" "$@"
}
# The same for a program in the background, whose pid is then $!.
exec_in()
{
	local ns=$1

	shift
	exec nsenter "--net=/run/netns/$ns" "$@"
}
set_() { in_ "${1:-app}" timeout "$limit" redis-cli -h 192.0.2.2 incr n | grep -q '^[0-9]'; }
get_() { in_ app curl -gsf -m "$limit" -o /dev/null "http://${1:-192.0.2.3}/"; }
big_() { in_ app curl -gsf -m "$limit" -o big http://192.0.2.3/big; }
sql_() { in_ app timeout "$limit" "$bin/psql" -qAtc 'select 1' -h 192.0.2.2 -U postgres postgres; }
name_() { in_ app dig +short +time=1 +tries=1 cache.example @192.0.2.3 | grep -qx 192.0.2.2; }
# Connections that were established before the fault.
pool_() { redis_ping 8 9; }
loopback_() { redis_ping 6 7; }
redis_ping()
{
	local line=''

	echo >&"$1" && read -r -t "$limit" -u "$2" line && [[ $line == +PONG* ]]
}

works()
{
	local limit=${timeout_s:-60} # the host may be busy

	"${1}_" "${@:2}"
}
fails()
{
	local limit=1

	! "${1}_" "${@:2}"
}
# Runs the operation, which must succeed, and sets took to its duration. Delays are at least 700 ms.
timed()
{
	local start=${EPOCHREALTIME/./}

	works "$@" || return
	took=$(((${EPOCHREALTIME/./} - start) / 1000))
	echo "$*: $took ms"
}
slow() { timed "$@" && [ "$took" -ge 690 ]; }
quick() { timed "$@" && [ "$took" -lt 690 ]; }
# One stall of the host can spoil the measurement, so there is a second attempt, which counts as flaky.
fast() { quick "$@" || { echo "${words[*]}: $*" >>../second-attempts && quick "$@"; }; }
# The operation fails without waiting for its timeout.
refused()
{
	local start=${EPOCHREALTIME/./}

	! works "$@" && [ $((${EPOCHREALTIME/./} - start)) -lt 30000000 ]
}
# A download succeeds but its content differs. It may fail instead if the response header is corrupted.
corrupted()
{
	for _ in {1..20}; do
		timeout_s=5 works big && ! cmp -s big ../site/big && return
	done
	return 1
}
# Even ARP resolution fails.
unplugged()
{
	in_ app ip neigh flush dev eth0
	! pings app db && in_ app ip neigh show 192.0.2.2 | grep -E 'INCOMPLETE|FAILED'
}
# Some connections succeed, and some do not.
some()
{
	local yes=0 no=0

	for _ in {1..30}; do
		if fails "$1"; then no=1; else yes=1; fi
		[ "$yes$no" != 11 ] || return 0
	done
	return 1
}
pings()
{
	local from=$1 to=192.0.2.2

	[ "$2" = db ] || to=192.0.2.1
	shift 2
	in_ "$from" ping -nqc 1 -W 0.5 "$@" "$to"
}
# ping_replies COUNT MIN MAX: succeeds if between MIN and MAX of COUNT pings get a reply.
ping_replies()
{
	local n

	n=$(in_ app ping -nqc "$1" -i 0.005 -W 0.5 192.0.2.2 | sed -n 's/.* \([0-9]*\) received.*/\1/p')
	echo "$n of $1"
	[ "$n" -ge "$2" ] && [ "$n" -le "$3" ]
}
ping_prints()
{
	local what=$1

	shift
	in_ app ping -nc 2 -i 0.05 -W 0.5 "$@" 192.0.2.2 | grep "$what"
}
# db's kernel counts the packets with a CE mark.
marked()
{
	ping_prints ms -Q 2 -W 30 && in_ db nstat -asz IpExtInCEPkts | grep 'CEPkts *[1-9]'
}
reordered()
{
	in_ app ping -nc 30 -i 0.005 192.0.2.2 | sed -n 's/.*seq=\([0-9]*\).*/\1/p' >order
	! sort -nc order
}
comes_and_goes() { wait_until 60 fails set && wait_until 60 works set && wait_until 60 fails set; }

# --- a lane ---------------------------------------------------------------------------------------------

network()
{
	local n=1 ns

	# A private /run, so that another test's `chaos clear` cannot end this lane's faults.
	umount -R -l /run/netns 2>/dev/null
	mount -t tmpfs needs /run && mkdir /run/netns && mount --bind /run/netns /run/netns && mount --make-shared /run/netns
	echo '192.0.2.2 cache.example' >hosts && mount --bind hosts /etc/hosts
	ip link set lo up
	ip link add br0 type bridge && ip link set br0 up
	for ns in app db web; do
		add_netns $ns
		ip link add $ns master br0 type veth peer name eth0 netns $ns
		ip link set $ns up
		ip -n $ns link set lo up
		ip -n $ns link set eth0 up
		ip -n $ns addr add 192.0.2.$n/24 dev eth0
		ip -n $ns addr add fd00:2::$n/64 dev eth0 nodad
		# A router, which has the virtual address 198.51.100.9 of web.
		ip link add r$ns type veth peer name eth1 netns $ns
		ip link set r$ns up
		ip addr add 10.8.$n.254/24 dev r$ns
		ip -n $ns link set eth1 up
		ip -n $ns addr add 10.8.$n.1/24 dev eth1
		ip -n $ns route add default via 10.8.$n.254
		n=$((n + 1))
	done
	sysctl -qw net.ipv4.ip_forward=1
	nft 'add table ip nat; add chain ip nat pre { type nat hook prerouting priority -100; };
		add rule ip nat pre ip daddr 198.51.100.9 dnat to 10.8.3.1'
	in_ web nft 'add table ip nat; add chain ip nat pre { type nat hook prerouting priority -100; };
		add rule ip nat pre tcp dport 8080 redirect to :80'
}

servers()
{
	cp -a ../data data && chown -R "$uid" data
	exec_in db setpriv --reuid="$uid" --regid="$uid" --clear-groups "$bin/postgres" -D data -h 192.0.2.2 -k '' -F >pg.log 2>&1 &
	exec_in db "../$name" --bind 0.0.0.0 --protected-mode no --save '' >/dev/null &
	# shellcheck disable=SC2034 # the table has it
	redis=$!
	cat >nginx.conf <<-EOF
		daemon off; master_process off; pid $PWD/nginx.pid; error_log $PWD/nginx.log;
		events {}
		http { access_log off; server { listen 80; listen [::]:80; root ${PWD%/*}/site; } }
	EOF
	exec_in web nginx -c "$PWD/nginx.conf" &
	exec_in web dnsmasq -k -R -h -a 192.0.2.3 -z --address=/cache.example/192.0.2.2 --pid-file --user=root &
	wait_until 60 works set && wait_until 60 works get && wait_until 60 works name && wait_until 60 works sql &&
		works get 198.51.100.9
}

# client NAME NETNS ADDRESS: opens a connection to Redis, and for each input line prints the response to a PING.
client()
{
	rm -f "$1" "$1.out"
	mkfifo "$1" "$1.out"
	exec_in "$2" bash -c 'exec 3<>"/dev/tcp/$0/6379"; while read -r _; do
		printf "PING\r\n" >&3 && read -r line <&3 && echo "$line" || exit; done' "$3" <"$1" >"$1.out" 2>/dev/null &
}

n=0
need()
{
	local words pool loopback

	n=$((n + 1))
	[ $((n % lanes)) = "$lane" ] || return
	client pool app 192.0.2.2
	pool=$!
	client loopback db 127.0.0.1
	loopback=$!
	exec 8>pool 9<pool.out 6>loopback 7<loopback.out
	works pool && works loopback
	eval "words=($2)"
	: >fault
	"$CHAOS" inject "${words[@]}" >fault 2>&1 &
	if wait_until 60 grep -qE 'armed|^inject-' fault && eval "$3" >why 2>&1 && ! grep 'nothing was hit' fault >why; then
		echo "ok $1: $2"
	else
		echo "no $1: $2; expected: $3; $(tail -n 5 why fault | tr '\n' ' ')"
	fi
	if grep -q ^inject- fault; then
		"$CHAOS" stop "$(grep ^inject- fault)" >/dev/null
	else
		kill $! 2>/dev/null
		wait $!
	fi
	exec 8>&- 9<&- 6>&- 7<&-
	kill "$pool" "$loopback" 2>/dev/null
}

if [ "${1-}" = lane ]; then
	lane=$2 name=$3 bin=$4
	uid=$(id -u "$name")
	trap 'kill $(jobs -p) 2>/dev/null; wait' EXIT
	network >setup.log 2>&1 && servers >>setup.log 2>&1 || echo "no lane $lane: its servers: $(tail -n 5 setup.log | tr '\n' ' ')"
	table 2>>setup.log
	exit
fi

# --- main -----------------------------------------------------------------------------------------------

bin=$(printf '%s\n' /usr/lib/postgresql/*/bin | tail -n 1)
[ -x "$bin/initdb" ] || skip_all "no PostgreSQL"
work=$(mktemp -d) name=needs$$
trap 'rm -rf "$work"' EXIT
chmod 755 "$work"
cd "$work" || exit
mkdir site data
echo hello >site/index.html
head -c 300000 /dev/urandom >site/big
# Selectors search the whole host, so each lane has its own user and its own name for Redis.
uid=$((50000 + $$ % 3000 * lanes))
cp /etc/passwd passwd
for ((i = 0; i < lanes; i++)); do
	ln -s "$(command -v redis-server)" "$name-$i"
	echo "$name-$i:x:$((uid + i)):$((uid + i))::/:/bin/sh" >>passwd
done
chown $uid data
lane()
{
	mkdir "$1" && cd "$1" && chmod 777 . &&
		unshare --net --mount bash -c 'mount --bind ../passwd /etc/passwd; exec "$@"' _ "$self" lane "$1" "$name-$1" "$bin"
}
unshare --mount bash -c 'mount --bind passwd /etc/passwd; exec setpriv --reuid=$0 --regid=$0 --clear-groups "$@"' $uid \
	"$bin/initdb" -D data -U postgres --no-sync --locale=C -A trust >initdb.log 2>&1 || skip_all "initdb: $(tail -n 1 initdb.log)"
echo 'host all all 0.0.0.0/0 trust' >>data/pg_hba.conf
for ((i = 0; i < lanes; i++)); do
	(lane $i >"$work/results$i" 2>&1) &
done
wait
total=$(grep -c '^	need "' "$self")
while read -r result what; do
	case $result in
	ok) pass "$what" ;;
	*) fail "$what" ;;
	esac
done < <(cat results*)
is "all use cases were run" "$total" $tap_n
[ ! -e second-attempts ] || flaky "$(tr '\n' ';' <second-attempts)"
finish
