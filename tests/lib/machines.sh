# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
#
# machines.sh: machines with a real OpenSSH server, for experiments with `ssh`. Source it after tap.sh, and call
# machines_init, then machine_start for each. Machine mN has the address 10.77.0.N, and network, mount and PID namespaces of
# its own, with its own /run, /var/tmp, users and keys. The controller is a network namespace at 10.77.0.254. Nothing of
# this host's SSH configuration is read or changed, and no server can be reached from outside.

machines_dir=$(mktemp -d)
machines_netns=ssh-$$
declare -A machine_pid=() # of the unshare that holds each machine
# Runs a command on the controller. Unlike a function, it can be started in the background and signalled.
# shellcheck disable=SC2034
controller=(ip netns exec "$machines_netns")
export CHAOS_SSH_COMMAND="ssh -F $machines_dir/ssh_config"

# unpack_package NAME: prints a directory with the files of a Debian package. Installing openssh-server would start a
# server on this host.
unpack_package()
{
	local dir=$O/packages/$1

	mkdir -p "$O/packages" || return
	(
		flock 9
		[ ! -d "$dir" ] || exit 0
		rm -rf "$dir.new" && mkdir "$dir.new" && cd "$dir.new" || exit
		apt-get -qq -o APT::Sandbox::User=root download "$1" || { apt-get -qq update && apt-get -qq download "$1"; } || exit
		dpkg-deb -x ./*.deb . && rm ./*.deb && chmod 755 . && mv "$dir.new" "$dir"
	) 9>"$dir.lock" >&2 && echo "$dir"
}

machines_cleanup()
{
	local name

	for name in "${!machine_pid[@]}"; do
		machine_kill "$name"
	done
	ip netns del "$machines_netns" 2>/dev/null
	forget_runs "$machines_dir"
	rm -rf "$machines_dir"
}

machines_init()
{
	local d=$machines_dir root='' helper

	trap machines_cleanup EXIT
	[ -x /usr/sbin/sshd ] || root=$(unpack_package openssh-server) || return
	machines_sshd=$root/usr/sbin/sshd
	chmod 755 "$d"
	mkdir "$d/home" "$d/bin"
	ssh-keygen -qt ed25519 -N '' -f "$d/host_key" && ssh-keygen -qt ed25519 -N '' -f "$d/key" || return
	echo "10.77.0.* $(cat "$d/host_key.pub")" >"$d/known_hosts"
	printf '%s\n' "root:*:0:0::$d/home:/bin/sh" "sshd:*:101:65534::/run/sshd:/bin/false" \
		"admin:*:1000:1000::$d/home:/bin/sh" "nobody:*:65534:65534::/:/bin/false" >"$d/passwd"
	cat >"$d/sshd_config" <<-END
		HostKey $d/host_key
		AuthorizedKeysFile $d/key.pub
		StrictModes no
		UsePAM no
		PasswordAuthentication no
		KbdInteractiveAuthentication no
		PidFile none
		SetEnv PATH=/run/bin:/usr/sbin:/usr/bin:/sbin:/bin
	END
	# Since OpenSSH 9.8 the server consists of several programs.
	for helper in Session Auth; do
		[ ! -e "$root/usr/lib/openssh/sshd-${helper,}" ] ||
			echo "Sshd${helper}Path $root/usr/lib/openssh/sshd-${helper,}" >>"$d/sshd_config"
	done
	cat >"$d/ssh_config" <<-END
		Host *
		IdentityFile $d/key
		IdentitiesOnly yes
		IdentityAgent none
		UserKnownHostsFile $d/known_hosts
		GlobalKnownHostsFile /dev/null
		UpdateHostKeys no
		KexAlgorithms curve25519-sha256
	END
	add_netns "$machines_netns" && ip -n "$machines_netns" -b - <<-END
		link set lo up
		link add br0 up type bridge
		addr add 10.77.0.254/24 dev br0
	END
}

# on mN COMMAND...: runs a command on a machine, without ssh.
on()
{
	local p=/proc/${machine_pid[$1]}/ns

	shift
	nsenter --net="$p/net" --mount="$p/mnt" --pid="$p/pid_for_children" "$@"
}

# machine_start mN [bare|host-pids]: boots a machine, on which chaos is installed unless it is bare. Its /var/tmp is
# $machines_dir/mN, and survives machine_kill. Processes can be selected only in the PID namespace of the host, where
# those of other tests are too.
machine_start()
{
	local name=$1 n=${1#m} d=$machines_dir pids=(--pid --mount-proc)

	[ "${2-}" != host-pids ] || pids=()
	[ -d "$d/$name" ] || printf 'Host %s\nHostName 10.77.0.%s\n' "$name" "$n" >>"$d/ssh_config"
	install -dm 1777 "$d/$name"
	: >"$d/$name.log"
	# shellcheck disable=SC2016
	unshare --net --mount "${pids[@]}" --fork --kill-child sh -ec '
		mount -t tmpfs -o mode=755 tmpfs /run
		mkdir /run/sshd /run/bin
		[ "$4" = bare ] || ln -s "$CHAOS" /run/bin/chaos
		mount --bind "$1/passwd" /etc/passwd
		mount --bind "$1/$2" /var/tmp
		exec "$3" -De -f "$1/sshd_config"' sh "$d" "$name" "$machines_sshd" "${2-}" >>"$d/$name.log" 2>&1 &
	machine_pid[$name]=$!
	wait_until 60 grep -q 'Server listening' "$d/$name.log" || { diag "$(cat "$d/$name.log")"; return 1; }
	ip -n "$machines_netns" link add "$name" up master br0 type veth peer eth0 address "02:00:00:00:00:$(printf %02x "$n")" \
		netns "${machine_pid[$name]}" &&
		on "$name" ip -b - <<-END
			link set lo up
			link set eth0 up
			addr add 10.77.0.$n/24 dev eth0
		END
}

# machine_kill mN: like a power failure. No packet tells the peers.
machine_kill()
{
	local pids

	ip -n "$machines_netns" link del "$1" 2>/dev/null
	mapfile -t pids < <(pgrep --ns "${machine_pid[$1]}" --nslist net)
	# A machine that failed to start has no namespace of its own.
	if [ -e "/proc/${machine_pid[$1]}/ns/net" ] && ! [ "/proc/${machine_pid[$1]}/ns/net" -ef /proc/self/ns/net ]; then
		{ kill -KILL "${pids[@]}"; wait "${machine_pid[$1]}"; } 2>/dev/null
	fi
	unset "machine_pid[$1]"
}

# set_delay SECONDS: the delay of the host `far` in each direction.
set_delay()
{
	echo "$1" >"$machines_dir/delay.new" && mv "$machines_dir/delay.new" "$machines_dir/delay"
}

# machine_far mN SECONDS: makes the host `far` a name for this machine, with a delayed connection.
# shellcheck disable=SC2154 # tap.sh sets tap_root
machine_far()
{
	set_delay "$2"
	printf 'Host far\nHostName 10.77.0.%s\nProxyCommand python3 %s %%h %s\n' "${1#m}" "$tap_root/tests/tools/delay_proxy.py" \
		"$machines_dir/delay" >>"$machines_dir/ssh_config"
}

# reaches mA mB
reaches()
{
	on "$1" ping -qc1 -W1 "10.77.0.${2#m}"
}

is_partitioned()
{
	! reaches "$@"
}

# experiment NAME: writes an experiment whose spec is on the standard input, to $machines_dir/NAME.yaml.
experiment()
{
	{
		printf 'apiVersion: netchaos.dev/v1alpha1\nkind: Experiment\nspec:\n'
		sed 's/^/  /'
	} >"$machines_dir/$1.yaml"
}

# runs_chaos mN: prints the IDs of its chaos processes.
runs_chaos()
{
	pgrep --ns "${machine_pid[$1]}" --nslist net -x chaos
}

# nothing_left mN...: no record, no copy of chaos, no run and no process of chaos.
nothing_left()
{
	local name

	for name; do
		[ -z "$(find "$machines_dir/$name" -mindepth 1 -maxdepth 1 -name 'chaos*')" ] &&
			! on "$name" test -e /run/chaos && ! runs_chaos "$name" || return
	done
}
