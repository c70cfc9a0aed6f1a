#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# timeout: 120
#
# `chaos doctor` ends with its conclusion, and missing privileges come with the advice for the environment of chaos.
# shellcheck source=tests/lib/tap.sh disable=SC2016
. "$(dirname "$0")/../lib/tap.sh"
need_root

out=$(env -i "$CHAOS" doctor)
like "the last line is the conclusion" '^(Ready|Partly ready): ' "$(tail -n 1 <<<"$out")"
is "what is optional is not MISSING" "" "$(grep -E '^  (netem|btf|tracing|etcd|CAP_SYS_RESOURCE) +MISSING' <<<"$out")"

# restricted VARIABLE=VALUE...: runs the command after them as root without capabilities, as in a container.
restricted()
{
	setpriv --bounding-set -net_admin,-sys_admin,-bpf,-perfmon --inh-caps -all env -i "$@" 2>&1 | tail -n 1
}
inject=("$CHAOS" inject partition --isolate cidr:192.0.2.1)
like "in a container" '^Not ready: .*start this container with .*--cap-add SYS_ADMIN' "$(restricted container=podman "$CHAOS" doctor)"
like "in a job of GitLab" 'config.toml has cap_add' "$(restricted container=x GITLAB_CI=true "${inject[@]}")"
like "in a container job of GitHub" 'remove `container:`' "$(restricted container=x GITHUB_ACTIONS=true "${inject[@]}")"
like "in a pod" 'securityContext' "$(restricted KUBERNETES_SERVICE_HOST=192.0.2.1 "${inject[@]}")"
# The user may not be able to reach the build directory, so the binary is passed as a descriptor.
like "on a hosted runner" 'write `sudo chaos` in this step' \
	"$(setpriv --reuid 65534 --regid 65534 --clear-groups env -i GITHUB_ACTIONS=true /proc/self/fd/3 doctor 3<"$CHAOS" 2>&1 | tail -n 1)"
if unshare -Ur true 2>/dev/null; then
	like "in a rootless container" 'start the container as root' "$(unshare -Ur "${inject[@]}" 2>&1 | tail -n 1)"
	like "doctor says so too" '^Not ready: .*start the container as root' "$(unshare -Ur "$CHAOS" doctor 2>&1 | tail -n 1)"
else
	skip "in a user namespace" "user namespaces are not allowed"
fi
finish
