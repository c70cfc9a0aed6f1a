#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 600
# retry: the services have timeouts of 50 ms and the faults last 2 s, so a stall of the host changes what users see
#
# `chaos explore --links` on a running Compose project: the services of chaos/explore/shop.yaml, each in a container.
. "$(dirname "$0")/../lib/tap.sh"
need_root
for program in podman-compose python3 curl; do
	command -v "$program" >/dev/null || skip_all "no $program"
done
[ -x /usr/lib/cni/dnsname ] || skip_all "containers have no name server here"
[ "${CHAOS_OWN_NET-}" ] || CHAOS_OWN_NET=1 exec unshare --net "$0" "$@"
ip link set lo up
# shellcheck source=tests/netns/tools/podman.sh
. "$(dirname "$0")/../netns/tools/podman.sh"
# shellcheck source=tests/netns/tools/compose.sh
. "$(dirname "$0")/../netns/tools/compose.sh"

# An image with the host's Python and its libraries.
mkdir -p "$tmp/image/tmp" "$tmp/image/etc"
cp --parents /usr/bin/python3 "$tmp/image"
cp -r --parents /usr/lib/python3.* "$tmp/image"
ldd /usr/bin/python3 /usr/lib/python3.*/lib-dynload/*.so | awk '/\(0x/ && /\// { print $(NF - 1) }' | sort -u |
	xargs cp -L --parents -t "$tmp/image"
tar -C "$tmp/image" -cf "$tmp/python.tar" .
check "an image" inside "'$tmp/podman' import -q '$tmp/python.tar' localhost/python"

sed -n '/service.py: &service/,/serve_forever/s/^ \{12\}//p' "$tap_root/chaos/explore/shop.yaml" >"$tmp/service.py"
cat >"$tmp/compose.yaml" <<'EOF'
services:
  web: &service
    image: localhost/python
    volumes: ["./service.py:/service.py:ro"]
    command: python3 /service.py ads,timeout=0.05,optional cart,timeout=1 payment
    ports: ["8080:8080"]
  cart: {<<: *service, ports: [], command: "python3 /service.py stock,timeout=0.05,attempts=10"}
  ads: &last {<<: *service, ports: [], command: python3 /service.py}
  payment: *last
  stock: *last
EOF
# The name is unique, because the selector would also match the containers of other tests.
project=shop$$
out=$(compose -p $project up -d 2>&1)
is "the project starts" 0 $? || diag "$out"
service_responds()
{
	curl -sf http://localhost:8080/
}
check "users are served" wait_until 60 service_responds || diag "$out" "$(inside "'$tmp/podman' ps -a; '$tmp/podman' logs ${project}_web_1" 2>&1)"

out=$("$CHAOS" explore --links --hold 2s -o "$tmp/out" --url http://localhost:8080/ "compose:$project/*" 2>&1)
is "something was found" 1 $? || diag "$out"
links()
{
	jq -r "[.links[] | select($1) | .from + \">\" + .to] | sort | join(\" \")" "$tmp/out/summary.json"
}
is "the call graph" "cart>stock web>ads web>cart web>payment" "$(links true)"
is "the call without a timeout" "web>payment" "$(links .hangs)"
is "the call that is retried" "cart>stock" "$(links '.retries >= 3')"
is "the optional dependency" "web>ads" "$(links .survives)"
[ "$tap_bad" = 0 ] || diag "$out"
finish
