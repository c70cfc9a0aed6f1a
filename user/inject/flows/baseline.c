// SPDX-License-Identifier: GPL-2.0-only
#include "inject/flows/baseline.h"

#include "lib/algo/intern.h"
#include "lib/cleanup.h"

struct flow_baseline {
	struct intern cookies, devices;	  /* their IDs index the arrays below */
	struct discover_traffic *sockets; /* by cookie */
	struct link_stats *links;	  /* by namespace and index of the device */
};

struct device_key {
	uint64_t netns, ifindex;
};

static struct device_key device_of(const struct discover_netns *n, const struct link_info *l)
{
	return (struct device_key){n->id.ino, (uint64_t)l->ifindex};
}

static void save_netns(struct flow_baseline *p, const struct discover_netns *n)
{
	for (size_t i = 0; n->traffic && i < n->n_sockets; i++)
		p->sockets[intern__put(&p->cookies, &n->traffic[i].cookie, sizeof(uint64_t))] =
			n->traffic[i];
	for (size_t i = 0; i < n->scan.n_links; i++) {
		const struct device_key d = device_of(n, &n->scan.links[i]);

		p->links[intern__put(&p->devices, &d, sizeof(d))] = n->scan.links[i].stats;
	}
}

struct flow_baseline *flow_baseline__of(const struct snapshot *s)
{
	struct flow_baseline *p = xcalloc(1, sizeof(*p));
	size_t sockets = 0, links = 0;

	for (size_t i = 0; i < s->n_netns; i++) {
		sockets += s->netns[i].n_sockets;
		links += s->netns[i].scan.n_links;
	}
	p->sockets = xcalloc(sockets + 1, sizeof(*p->sockets));
	p->links = xcalloc(links + 1, sizeof(*p->links));
	for (size_t i = 0; i < s->n_netns; i++)
		save_netns(p, &s->netns[i]);
	return p;
}

void flow_baseline__free(struct flow_baseline *p)
{
	if (!p)
		return;
	intern__reset(&p->cookies);
	intern__reset(&p->devices);
	free(p->sockets);
	free(p->links);
	free(p);
}

static uint64_t increase64(uint64_t before, uint64_t now)
{
	return now > before ? now - before : 0;
}

/* These counters wrap around. More than half of the range means that one went backwards. */
static uint32_t increase32(uint32_t before, uint32_t now)
{
	uint32_t d = now - before;

	return d <= INT32_MAX ? d : 0;
}

struct flow_delta flow_baseline__delta(const struct flow_baseline *p,
				       const struct discover_traffic *t)
{
	static const struct discover_traffic zero;
	const struct discover_traffic *before = &zero;
	uint32_t i = p ? intern__find(&p->cookies, &t->cookie, sizeof(t->cookie)) : HASH_NONE;

	if (!p)
		return (struct flow_delta){0};
	if (i != HASH_NONE)
		before = &p->sockets[i];
	return (struct flow_delta){
		.known = t->has_counters,
		.fresh = i == HASH_NONE,
		.bytes_sent = increase64(before->bytes_sent, t->bytes_sent),
		.bytes_received = increase64(before->bytes_received, t->bytes_received),
		.segs_out = increase32(before->segs_out, t->segs_out),
		.segs_in = increase32(before->segs_in, t->segs_in),
		.retrans = increase32(before->retrans, t->retrans),
		.drops = increase32(before->drops, t->drops),
	};
}

const struct link_stats *flow_baseline__link(const struct flow_baseline *p,
					     const struct discover_netns *n,
					     const struct link_info *l)
{
	const struct device_key d = device_of(n, l);
	uint32_t i = p ? intern__find(&p->devices, &d, sizeof(d)) : HASH_NONE;

	return i == HASH_NONE ? NULL : &p->links[i];
}
