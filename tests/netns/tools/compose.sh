# shellcheck shell=bash disable=SC2154 # podman.sh sets tmp and parent
# SPDX-License-Identifier: GPL-2.0-only
#
# compose.sh: Compose projects for tests. Source it after podman.sh, in a network namespace of the test's own.

# The containers' DNS server is the only dnsmasq in this network namespace.
podman_cleanup()
{
	pkill --ns $$ --nslist net -x dnsmasq
}

# The state of the network plugins is private to the test, like podman's storage.
# shellcheck disable=SC2016
inside 'for d in /var/lib/cni /run/netns; do [ ! -d $d ] || mount -t tmpfs none $d; done'
cat >"$tmp/podman" <<EOF
#!/bin/bash
args=("\$@")
[ "\$1" != run ] || args=(run --cgroup-parent "/$parent" "\${@:2}")
exec podman --root "$tmp/store" --runroot "$tmp/run" --tmpdir "$tmp/libpod" --network-config-dir "$tmp/networks" \\
	--cgroup-manager=cgroupfs --events-backend=none --runtime "$tmp/runtime" "\${args[@]}"
EOF
chmod +x "$tmp/podman"

# compose ARGUMENT...: runs podman-compose on $tmp/compose.yaml.
compose()
{
	inside "cd '$tmp' && podman-compose --podman-path '$tmp/podman' $*"
}
