// SPDX-License-Identifier: GPL-2.0-only
#include "inject/flows/labels.h"

#include "lib/cleanup.h"

enum { SHORT_ID = 12 }; /* of a container, as the runtimes print it */

void flow_labels__init(struct flow_labels *n, const struct snapshot *s, const struct scopes *scopes,
		       struct arena *arena)
{
	*n = (struct flow_labels){.s = s, .scopes = scopes, .arena = arena};
	n->process = xcalloc(s->n_processes + 1, sizeof(*n->process));
	n->netns = xcalloc(s->n_netns + 1, sizeof(*n->netns));
}

void flow_labels__reset(struct flow_labels *n)
{
	free(n->process);
	free(n->netns);
	*n = (struct flow_labels){0};
}

static const char *netns_label(struct flow_labels *n, const struct discover_netns *ns)
{
	const char *name = ns->name ?: scopes__name(n->scopes, ns->id.ino);
	if (name)
		return arena__str(n->arena, name);
	if (ns->host || ns->self)
		return "";
	return arena__printf(n->arena, "netns:%d", ns->pid);
}

const char *flow_labels__netns(struct flow_labels *n, uint32_t netns)
{
	if (netns == DISCOVER_NONE)
		return "";
	if (!n->netns[netns])
		n->netns[netns] = netns_label(n, &n->s->netns[netns]);
	return n->netns[netns];
}

/* Returns the name of the process's pod or container, or NULL. */
static const char *container_label(struct flow_labels *n, const struct discover_process *p)
{
	const struct discover_cgroup *c =
		p->cgroup == DISCOVER_NONE ? NULL : &n->s->cgroups[p->cgroup];
	const struct discover_container *k;

	if (c && c->pod != DISCOVER_NONE) {
		const struct discover_pod *pod = &n->s->pods[c->pod];
		const char *name = pod->name ?: pod->uid;

		return pod->ns ? arena__printf(n->arena, "%s/%s", pod->ns, name) : name;
	}
	if (!c || c->container == DISCOVER_NONE)
		return NULL;
	k = &n->s->containers[c->container];
	return k->name ?: arena__printf(n->arena, "%.*s", SHORT_ID, k->id);
}

const char *flow_labels__process(struct flow_labels *n, uint32_t i)
{
	const struct discover_process *p = &n->s->processes[i];
	const char *prefix;

	if (n->process[i])
		return n->process[i];
	prefix = container_label(n, p);
	/* If the whole host is one container, its name is omitted. */
	if (!prefix || (p->netns != DISCOVER_NONE && n->s->netns[p->netns].self &&
			!n->s->netns[p->netns].host))
		prefix = flow_labels__netns(n, p->netns);
	n->process[i] = *prefix ? arena__printf(n->arena, "%s/%s", prefix, p->comm) : p->comm;
	return n->process[i];
}
