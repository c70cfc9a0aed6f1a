#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 3600
# cpus: 1
#
# test_arm64.sh: the arm64 binary runs on an arm64 kernel in qemu, with Debian 11's glibc and busybox. The clock of the VM
# counts instructions, so the round-trip times do not depend on the host's load. KERNEL selects the kernel.
# shellcheck source=tests/dist/lib.sh
. "$(dirname "$0")/lib.sh"

kernel=$O/vm-arm64/${KERNEL:-6.12} root=$work/root
if ! VM_ARCH=arm64 "$tap_root/tests/vm/fetch" "${kernel##*/}" || ! extract bullseye arm64 "$root" libc6 busybox-static; then
	fail "the kernel and the packages can be downloaded"
	finish
fi
unpack arm64 "$root/usr/bin"
mkdir -p "$root"/{proc,sys,dev,run,tmp,modules,www}
echo hello >"$root/www/index.html"
modprobe -a -d "$kernel/tree" -S "$(<"$kernel/release")" --show-depends veth bridge tun sch_ingress sch_fq cls_bpf |
	awk '$1 == "insmod" && !seen[$2]++ { print $2 }' | while read -r module; do
	name=/modules/$(basename "$module" .xz)
	xz -dcf "$module" >"$root$name"
	echo "insmod $name"
done >"$root/modules/load"

cat >"$root/lab.yaml" <<'END'
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: arm64}
spec:
  duration: 12s
  lab:
    nodes:
      web: {run: ["httpd -f -p 8080 -h /www"], ready: {http: "http://${ip}:8080/"}}
      app: {run: ["sh -c 'exec ping -i 0.25 ${web.ip} >/tmp/ping'"]}
  faults:
    - {name: cut, at: 2s, for: 3s, partition: {halves: [app, web]}}
    - {name: slow, at: 7s, for: 3s, from: app, to: web, delay: {latency: 100ms}}
  observe:
    workloads: [{name: w, system: http, url: "http://${web.ip}:8080/", endpoints: [app], target: web, rate: 5/s}]
END
cat >"$root/init" <<'END'
#!/bin/busybox sh
export PATH=/usr/bin
/bin/busybox --install -s /usr/bin
mount -t proc proc /proc
mount -t sysfs sysfs /sys
mount -t devtmpfs dev /dev
mount -t cgroup2 cgroup2 /sys/fs/cgroup
mount -t bpf bpf /sys/fs/bpf
mount -t tmpfs -o mode=755 run /run
mount -t tmpfs tmp /tmp
ip link set lo up
. /modules/load
echo "version: $(uname -m) $(chaos --version)"
chaos run --out /tmp/out /lab.yaml 2>&1 | cat
sed 's/^/ping: /' /tmp/ping
sed 's/^/summary: /' /tmp/out/summary.json
grep '"type":"op"' /tmp/out/events.jsonl | sed 's/^/op: /'
poweroff -f
END
chmod 755 "$root/init"
(cd "$root" && find . | cpio --quiet -o -H newc) >"$work/initramfs"
timeout 3000 qemu-system-aarch64 -machine virt -cpu cortex-a72 -m 1024 -icount shift=1,sleep=off \
	-nodefaults -no-user-config -display none -no-reboot -nic none -serial stdio \
	-kernel "$kernel/vmlinuz" -initrd "$work/initramfs" -append 'console=ttyAMA0 quiet panic=-1 mitigations=off' \
	</dev/null 2>&1 | tr -d '\r' >"$work/console"

# printed PREFIX: what the VM has printed after it.
printed()
{
	sed -n "s/^$1: //p" "$work/console"
}

like "the binary runs on $(<"$kernel/release")" "^aarch64 chaos $VERSION " "$(printed version)"
is "the faults hit packets" 'true true' \
	"$(printed summary | jq -r '"\(.faults[0].hits.dropped > 0) \(.faults[1].hits.delayed > 0)"')"
# Each fault lasts for 12 pings.
read -r lost slow fast < <(printed ping | awk -F '[ =]' '/seq=/ { n++; last = $6; slow += $10 >= 100 && $10 < 110; fast += $10 < 10 }
	END { print last + 1 - n, slow + 0, fast + 0 }')
diag "of the pings, $lost were lost, $slow took 100 to 110 ms, and $fast less than 10 ms"
like "the partition drops pings for 3 s" '^1[1-3]$' "$lost"
like "the delay adds 100 ms for 3 s" '^1[1-3]$' "$slow"
check "the others are not affected" test "$fast" -ge 20
check "the HTTP workload has successful requests" grep -q '^op: .*"outcome":"ok"' "$work/console"
[ "$tap_bad" -eq 0 ] || diag "$(grep -vE '^(ping|op|summary): ' "$work/console" | tail -n 40)"
finish
