// SPDX-License-Identifier: GPL-2.0-only
/* advice.c: how to get the privileges that chaos needs, in the environment where it runs. */
#include "cli/cli.h"

#include <string.h>
#include <sys/prctl.h>
#include <sys/utsname.h>

/* Docker and podman each create a file, and systemd's convention is the variable. */
static bool in_container(void)
{
	return !access("/.dockerenv", F_OK) || !access("/run/.containerenv", F_OK) ||
	       getenv("container");
}

/* If the bounding set has the capabilities, becoming root is enough, also in a container. */
static bool root_is_sufficient(void)
{
	return geteuid() != 0 && prctl(PR_CAPBSET_READ, CAP_NET_ADMIN) == 1 &&
	       prctl(PR_CAPBSET_READ, CAP_SYS_ADMIN) == 1;
}

static const char *how_to_become_root(void)
{
	struct utsname u = {0};

	uname(&u);
	if (getenv("GITHUB_ACTIONS"))
		return "write `sudo chaos` in this step; a hosted runner needs no password for it";
	if (strcasestr(u.release, "microsoft") && !in_container())
		return "run it with sudo or in `wsl --user root`; it needs WSL 2, with the targets in this distribution";
	return in_container()
		       ? "run it as root (`sudo chaos`, or start this container with `--user 0`)"
		       : "run it as root (`sudo chaos`), or as a user with these capabilities (`man chaos`, PRIVILEGES)";
}

const char *cli__privilege_advice(void)
{
	if (privilege__in_user_namespace())
		return "start the container as root (`sudo podman`, or Docker's system daemon), or run `sudo chaos` on the host";
	if (root_is_sufficient())
		return how_to_become_root();
	if (getenv("KUBERNETES_SERVICE_HOST"))
		return "in a pod, use the agents with `chaos run --kubeconfig FILE`, or add NET_ADMIN, SYS_ADMIN and SYS_PTRACE to securityContext.capabilities and run as user 0";
	if (in_container() && getenv("GITLAB_CI"))
		return "use a GitLab runner whose config.toml has cap_add = [\"NET_ADMIN\", \"SYS_ADMIN\", \"SYS_PTRACE\"] and security_opt = [\"apparmor:unconfined\"], or privileged = true";
	if (in_container() && getenv("GITHUB_ACTIONS"))
		return "remove `container:` from the job and use `sudo chaos`, or give it `options: --user 0 --cap-add NET_ADMIN --cap-add SYS_ADMIN --cap-add SYS_PTRACE --security-opt apparmor=unconfined`";
	if (in_container())
		return "start this container with `--user 0 --cap-add NET_ADMIN --cap-add SYS_ADMIN --cap-add SYS_PTRACE --security-opt apparmor=unconfined`, and with `--pid host` to reach other containers";
	return "even root lacks the capabilities here; allow them where this process is started, as with CapabilityBoundingSet= of a systemd unit";
}
