// SPDX-License-Identifier: GPL-2.0-only
#include "run/privileges.h"
#include "lib/os/privilege.h"
#include "spec/experiment/commands.h"

#include <ctype.h>
#include <string.h>
#include <unistd.h>

/*
 * Returns true if the run enters other network namespaces. The delay line, which every fault except
 * a partition needs, lives in one.
 */
static bool enters_other_netns(const struct experiment *e)
{
	if (e->has_lab)
		return true;
	for (size_t i = 0; i < e->n_faults; i++)
		if (e->faults[i].types & ~(unsigned int)CHAOS_BIT_PARTITION ||
		    e->faults[i].match.existing)
			return true;
	for (size_t i = 0; i < e->n_endpoints; i++)
		for (size_t k = 0; k < e->endpoints[i].n_selectors; k++) {
			const struct selector *s = &e->endpoints[i].selectors[k];
			bool own = s->kind == SELECTOR_INTERFACE && !s->netns;

			if (!own && s->kind != SELECTOR_CIDR && s->kind != SELECTOR_HOST)
				return true;
		}
	return false;
}

/* Returns true if the namespace @s is given by a pid, or by a path such as /proc/PID/ns/net. */
static bool is_of_process(const char *s)
{
	if (s && !strncmp(s, "/proc/", strlen("/proc/")))
		return isdigit((unsigned char)s[strlen("/proc/")]);
	return s && *s && strspn(s, "0123456789") == strlen(s);
}

/*
 * Returns true if the run keeps reading /proc/PID of other users' processes. One that
 * @records also looks for the servers of a namespace after their restarts.
 */
static bool selects_processes(const struct experiment *e, bool records)
{
	for (size_t i = 0; i < e->n_endpoints; i++)
		for (size_t k = 0; k < e->endpoints[i].n_selectors; k++)
			switch (e->endpoints[i].selectors[k].kind) {
			case SELECTOR_NODE:
			case SELECTOR_CIDR:
			case SELECTOR_HOST:
				break;
			case SELECTOR_NETNS:
				if (records || is_of_process(e->endpoints[i].selectors[k].value))
					return true;
				break;
			case SELECTOR_INTERFACE:
				if (is_of_process(e->endpoints[i].selectors[k].netns))
					return true;
				break;
			default:
				return true;
			}
	return false;
}

/* The name of an endpoint resolves by a hosts file that is mounted for each worker. */
static bool names_an_endpoint(const struct experiment *e)
{
	for (size_t i = 0; e->resolved && i < e->n_endpoints; i++)
		if (e->endpoints[i].n_selectors &&
		    endpoint__is_named_in(e->endpoints[i].name, e->resolved))
			return true;
	return false;
}

/*
 * Loading BPF programs requires CAP_BPF and CAP_PERFMON. The kernel accepts CAP_SYS_ADMIN in place
 * of either.
 */
uint64_t run__privileges(const struct experiment *e)
{
	if (experiment__is_coordinated(e))
		return 0;
	if (enters_other_netns(e) || names_an_endpoint(e))
		return CAP_BIT(CAP_NET_ADMIN) | CAP_BIT(CAP_SYS_ADMIN);
	return CAP_BIT(CAP_NET_ADMIN) | CAP_BIT(CAP_BPF) | CAP_BIT(CAP_PERFMON);
}

/* Returns true if workers may mount a hosts file, for a command or for tls__pin_host(). */
static bool may_mount_hosts(const struct experiment *e)
{
	return e->n_endpoints &&
	       (e->n_roles || e->n_probes || e->n_workloads || experiment__runs_commands(e));
}

/* VRRP roles are derived from advertisements, which are read from a packet socket. */
static bool reads_vrrp(const struct experiment *e)
{
	for (size_t i = 0; i < e->n_roles; i++)
		if (!strcmp(e->roles[i].system, "vrrp"))
			return true;
	return false;
}

/*
 * The run must still be able to attach programs to new devices, create links and veth pairs, enter
 * their namespaces, and tear everything down.
 */
int run__drop_privileges(const struct experiment *e, bool has_dir, bool permanently,
			 struct error *err)
{
	/*
	 * The run still loads dispatchers (inject/datapath/attach/dispatcher.h), but those do not
	 * need CAP_PERFMON.
	 */
	uint64_t keep = run__privileges(e) & ~CAP_BIT(CAP_PERFMON);
	int r;

	/* The caller has CAP_SYS_ADMIN in place of CAP_BPF or CAP_PERFMON. */
	if (keep & ~privilege__effective())
		keep |= CAP_BIT(CAP_SYS_ADMIN);
	if (may_mount_hosts(e))
		keep |= privilege__effective() & CAP_BIT(CAP_SYS_ADMIN);
	if (selects_processes(e, has_dir))
		keep |= CAP_BIT(CAP_SYS_PTRACE);
	for (size_t i = 0; i < e->n_faults; i++)
		if (fault__is_process(&e->faults[i]))
			keep |= CAP_BIT(CAP_KILL) | CAP_BIT(CAP_SYS_PTRACE);
	/* Established connections are listed in the namespaces of processes, such as a lab's. */
	for (size_t i = 0; i < e->n_faults; i++)
		if (e->faults[i].match.existing)
			keep |= CAP_BIT(CAP_SYS_PTRACE);
	if (reads_vrrp(e))
		keep |= CAP_BIT(CAP_NET_RAW);
	/* The run directory may belong to another user, and workers run as another user. */
	if (has_dir && geteuid() == 0)
		keep |= CAP_BIT(CAP_DAC_OVERRIDE) | CAP_BIT(CAP_SETUID) | CAP_BIT(CAP_SETGID) |
			CAP_BIT(CAP_KILL);
	/* If chaos runs as root, commands keep all privileges of root (lib/os/privilege.h). */
	if (permanently && experiment__runs_commands(e))
		r = privilege__drop_for_exec(keep);
	else
		r = permanently ? privilege__drop(keep) : privilege__lower(keep);
	return r ? err__set(err, r, "cannot drop privileges: %s", strerror(-r)) : 0;
}
