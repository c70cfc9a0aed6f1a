// SPDX-License-Identifier: GPL-2.0-only
#include "inject/datapath/capture.h"

#include "inject/datapath/bpf_log.h"
#include "inject/datapath/attach/hooks.h"
#include "lib/cleanup.h"
#include "lib/memory.h"

#include <bpf/bpf.h>
#include <bpf/libbpf.h>

struct dp_capture {
	const struct dp_maps *maps;
	const struct hooks *hooks;
	struct ring_buffer *ring;
	dp_packet_fn fn;
	void *arg;
};

static int on_sample(void *arg, void *data, size_t size)
{
	const struct chaos_captured *x = data;
	struct dp_capture *c = arg;
	const struct dp_attachment *device;

	if (size < offsetof(struct chaos_captured, data) ||
	    size - offsetof(struct chaos_captured, data) < x->len)
		return 0;
	device = hooks__device(c->hooks, x->netns, (int)x->ifindex);
	return c->fn(c->arg, x, device ? device->endpoint : NULL, device ? device->ifname : NULL);
}

int dp_capture__create(const struct dp_maps *maps, const struct hooks *hooks, dp_packet_fn fn,
		       void *arg, struct dp_capture **ret, struct error *err)
{
	struct dp_capture *c = xcalloc(1, sizeof(*c));

	*c = (struct dp_capture){.maps = maps, .hooks = hooks, .fn = fn, .arg = arg};
	c->ring = ring_buffer__new(maps->fd[DP_MAP_captured], on_sample, c, NULL);
	if (!c->ring) {
		int r = -errno;

		free(c);
		return bpf_log__error(err, r, "open the capture ring buffer");
	}
	*ret = c;
	return 0;
}

int dp_capture__drain(struct dp_capture *c)
{
	return ring_buffer__consume(c->ring);
}

uint64_t dp_capture__lost(const struct dp_capture *c)
{
	int n = libbpf_num_possible_cpus();
	_cleanup_free_ struct chaos_capture *v = n > 0 ? xcalloc((size_t)n, sizeof(*v)) : NULL;
	uint64_t lost = 0;
	__u32 key = 0;

	if (!v || bpf_map_lookup_elem(c->maps->fd[DP_MAP_captures], &key, v))
		return 0;
	for (int i = 0; i < n; i++)
		lost += v[i].lost;
	return lost;
}

void dp_capture__close(struct dp_capture *c)
{
	if (!c)
		return;
	ring_buffer__free(c->ring);
	free(c);
}
