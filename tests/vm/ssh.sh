#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 900
# alone
#
# ssh.sh: one experiment by SSH on two VMs with kernels of their own (KERNELS, default "5.10 6.12"), whose clocks are
# seconds apart. Neither has chaos in its PATH, and one is entered through sudo.
. "$(dirname "$0")/../lib/tap.sh"
. "$(dirname "$0")/../lib/machines.sh"
d=$machines_dir

# ---- in a VM: ssh.sh serve N SSHD SECONDS DIRECTORY ----

if [ "${1-}" = serve ]; then
	ip link set eth0 up && ip addr add "10.77.0.$2/24" dev eth0 && date -s "@$(($(date +%s) + $4))" || exit
	mkdir -p /run/sshd /var/tmp && chmod 1777 /var/tmp
	mkdir -p "$5" && cp -a /keys/. "$5" && cp /keys/passwd /etc/passwd
	echo 'admin ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers
	chmod 440 /etc/sudoers
	mkdir -p /etc/pam.d
	printf '%s required pam_permit.so\n' auth account session >/etc/pam.d/sudo
	exec "$3" -De -f "$5/sshd_config"
fi

# ---- on the host ----

need_root
command -v qemu-system-x86_64 >/dev/null || skip_all "needs qemu"
read -ra kernels <<<"${KERNELS:-5.10 6.12}"
for kernel in "${kernels[@]}"; do
	"$tap_root/tests/vm/fetch" "$kernel" || skip_all "Linux $kernel is not available"
done
machines_init && sudo=$(unpack_package sudo) || exit
vms=()
trap 'kill_own TERM "${vms[@]}"; machines_cleanup' EXIT

mkdir -p "$d/extra/keys" "$d/extra/usr/bin"
cp -a "$d"/{host_key,key.pub,passwd,sshd_config,home} "$d/extra/keys"
cp -a "$sudo/usr/libexec" "$d/extra/usr" && cp -a "$sudo/usr/bin/sudo" "$d/extra/usr/bin"
cp "$machines_sshd" "$d/extra/usr/bin/sshd"
mapfile -t helpers < <(awk '/^Sshd.*Path/ { print $2 }' "$d/sshd_config")
for n in 1 2; do
	ip -n "$machines_netns" tuntap add "tap$n" mode tap && ip -n "$machines_netns" link set "tap$n" up master br0 || exit
	VM_CLOCK=real VM_MEM=768 VM_NIC="tap,ifname=tap$n,script=no,downscript=no,model=virtio-net-pci,mac=02:00:00:00:00:0$n" \
		VM_FILES="${helpers[*]} $(type -P chmod) $(echo /usr/lib/*/security/pam_permit.so)" VM_TREE=$d/extra \
		"${controller[@]}" "$tap_root/tests/vm/run" -t 800 "${kernels[n - 1]}" \
		tests/vm/ssh.sh serve $n /usr/bin/sshd $((n == 1 ? 20 : -20)) "$d" >"$d/vm$n" 2>&1 &
	vms+=($!)
done
for n in 1 2; do
	wait_until 400 grep -q 'Server listening' "$d/vm$n" || { fail "VM $n starts" "$(cat "$d/vm$n")"; finish; }
done

experiment vms <<-'END'
	duration: 30s
	endpoints: {a: {ssh: root@10.77.0.1}, b: {ssh: admin@10.77.0.2}}
	faults: [{name: cut, at: 12s, for: 8s, partition: {groups: [[a], [b]]}}]
	observe:
	  probes:
	    - {name: to-b, endpoints: [a], command: "ping -c1 -W1 ${b.ip}", every: 500ms, timeout: 3s, failures: 1000}
	    - {name: to-a, endpoints: [b], command: "ping -c1 -W1 ${a.ip}", every: 500ms, timeout: 3s, failures: 1000}
END
"${controller[@]}" "$CHAOS" run "$d/vms.yaml" --out "$d/vms" >"$d/out" 2>&1
check "the run is complete" test $? -le 1 || diag "$(cat "$d/out")"
diag "$(jq -c '.cluster.nodes[] | {node, kernel, mechanism, clock_offset_ms, clock_epsilon_ms}' "$d/vms/summary.json")"
is "the record has both kernels" "${kernels[0]} ${kernels[1]}" \
	"$(jq -r '[.cluster.nodes | reverse[].kernel | match("^[0-9]+\\.[0-9]+").string] | join(" ")' "$d/vms/summary.json")"
is "their clocks are found to be 40 s apart" true \
	"$(jq '.cluster.nodes | (.[1].clock_offset_ms - .[0].clock_offset_ms - 40000 | fabs) < 5000' "$d/vms/summary.json")"
is "which is corrected, and not an error" true "$(jq '.cluster.clock_epsilon_ms | . >= 0 and . < 1000' "$d/vms/summary.json")"
# Each machine drops what it receives, so the probes of one fail by the clock of the other.
for probe in to-a to-b; do
	is "$probe fails during the partition, and works before and after it" '[true,false,true]' "$(jq -nc --arg probe $probe '
		[inputs | select(.type == "probe" and .probe == $probe)] |
		[map(select(.t_ns < 12e9)), map(select(.send_ns > 12.5e9 and .t_ns < 19.5e9)), map(select(.send_ns > 20e9))] |
		map(if . == [] then null else any(.good) end)' "$d/vms/events.jsonl")"
done
for host in root@10.77.0.1 admin@10.77.0.2; do
	is "nothing is left on $host" "" "$("${controller[@]}" ssh -F "$d/ssh_config" $host ls /var/tmp 2>&1)"
done
finish
