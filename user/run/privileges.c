// SPDX-License-Identifier: GPL-2.0-only
/*
 * privileges.c: the capabilities that a run needs, at its start and until its end. The man page has
 * the same list.
 */
#include "run/internal.h"

#include "lib/privilege.h"

#include <string.h>

/*
 * Does the run enter other network namespaces? The delay line, which every fault but a partition
 * needs, is in one.
 */
static bool enters_others(const struct experiment *e)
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

static bool is_pid(const char *s)
{
	return s && *s && strspn(s, "0123456789") == strlen(s);
}

/* Does the run read /proc/PID of other users' processes, again and again? */
static bool selects_processes(const struct experiment *e)
{
	for (size_t i = 0; i < e->n_endpoints; i++)
		for (size_t k = 0; k < e->endpoints[i].n_selectors; k++)
			switch (e->endpoints[i].selectors[k].kind) {
			case SELECTOR_NODE:
			case SELECTOR_CIDR:
			case SELECTOR_HOST:
				break;
			case SELECTOR_NETNS:
				if (is_pid(e->endpoints[i].selectors[k].value))
					return true;
				break;
			case SELECTOR_INTERFACE:
				if (is_pid(e->endpoints[i].selectors[k].netns))
					return true;
				break;
			default:
				return true;
			}
	return false;
}

/*
 * Loading BPF programs takes CAP_BPF and CAP_PERFMON. The kernel accepts CAP_SYS_ADMIN instead of
 * either.
 */
uint64_t run__privileges(const struct experiment *e)
{
	if (enters_others(e))
		return CAP_BIT(CAP_NET_ADMIN) | CAP_BIT(CAP_SYS_ADMIN);
	return CAP_BIT(CAP_NET_ADMIN) | CAP_BIT(CAP_BPF) | CAP_BIT(CAP_PERFMON);
}

/* The role in VRRP is known by its packets, which are read by a packet socket. */
static bool reads_vrrp(const struct experiment *e)
{
	for (size_t i = 0; i < e->n_roles; i++)
		if (!strcmp(e->roles[i].system, "vrrp"))
			return true;
	return false;
}

/*
 * Does the run execute programs of the user? They may start at any time, until after the last
 * fault.
 */
static bool runs_commands(const struct experiment *e)
{
	for (size_t i = 0; i < e->n_systems; i++)
		if (e->systems[i].command ||
		    (e->systems[i].workload && custom__runs_commands(e->systems[i].workload)))
			return true;
	for (size_t i = 0; i < e->n_probes; i++)
		if (e->probes[i].health.exchange.via == VIA_COMMAND)
			return true;
	return false;
}

/*
 * What the run still does later: attach programs to new devices, make links and veth pairs, enter
 * their namespaces, and take everything down.
 */
int privileges__give_up(const struct run *run, struct error *err)
{
	/* The run still loads entries (inject/datapath/entry.h), which do not need CAP_PERFMON. */
	uint64_t keep = run__privileges(run->e) & ~CAP_BIT(CAP_PERFMON);
	int r;

	/* The caller has CAP_SYS_ADMIN instead of CAP_BPF or CAP_PERFMON. */
	if (keep & ~privilege__held())
		keep |= CAP_BIT(CAP_SYS_ADMIN);
	if (selects_processes(run->e))
		keep |= CAP_BIT(CAP_SYS_PTRACE);
	for (size_t i = 0; i < run->e->n_faults; i++)
		if (fault__is_process(&run->e->faults[i]))
			keep |= CAP_BIT(CAP_KILL) | CAP_BIT(CAP_SYS_PTRACE);
	if (reads_vrrp(run->e))
		keep |= CAP_BIT(CAP_NET_RAW);
	/* The run directory may belong to another user, and workers run as another user. */
	if (run->dir && geteuid() == 0)
		keep |= CAP_BIT(CAP_DAC_OVERRIDE) | CAP_BIT(CAP_SETUID) | CAP_BIT(CAP_SETGID) |
			CAP_BIT(CAP_KILL);
	/* With root, commands have all rights of root (lib/privilege.h). */
	if (run->opts->last && runs_commands(run->e))
		r = privilege__limit_runner(keep);
	else
		r = run->opts->last ? privilege__limit(keep) : privilege__put_aside(keep);
	return r ? err__set(err, r, "cannot give up privileges: %s", strerror(-r)) : 0;
}
