// SPDX-License-Identifier: GPL-2.0-only
#include "observe/capture.h"
#include "inject/datapath/capture.h"
#include "inject/selection/plan.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/text.h"
#include "observe/traffic/pcapng.h"
#include "spec/faults/fault_type.h"

#include <string.h>

#define COMMENT_MAX 400

/* An interface of the pcapng file. */
struct capture_interface {
	uint32_t netns, ifindex, number;
	bool raw, selected;
};

struct capture {
	const struct experiment *e;
	struct journal *journal;
	struct dp_capture *ring;
	struct pcapng *file;
	/*
	 * CLOCK_REALTIME - CLOCK_MONOTONIC at the start, so that later clock steps have no effect
	 */
	int64_t realtime_ns;
	struct capture_interface *interfaces;
	size_t n_interfaces;
	bool failed;
};

static bool is_selected(const struct capture_options *o, const char *node)
{
	return !o->n_endpoints || (node && names__contain(o->endpoints, o->n_endpoints, node));
}

static const struct capture_interface *interface_of(struct capture *c,
						    const struct chaos_captured *x,
						    const char *node, const char *ifname)
{
	const struct capture_options *o = &c->e->capture;
	struct capture_interface s = {x->netns, x->ifindex, 0, x->raw, is_selected(o, node)}, *v;
	char name[160];

	for (size_t i = 0; i < c->n_interfaces; i++)
		if (c->interfaces[i].netns == x->netns && c->interfaces[i].ifindex == x->ifindex &&
		    c->interfaces[i].raw == s.raw)
			return &c->interfaces[i];
	if (node)
		snprintf(name, sizeof(name), "%s/%s", node, ifname);
	else
		snprintf(name, sizeof(name), "ifindex %u", x->ifindex);
	if (s.selected && pcapng__interface(c->file, name, s.raw ? PCAPNG_RAW : PCAPNG_ETHERNET,
					    o->snaplen, &s.number))
		return NULL;
	v = ARRAY_ADD(c->interfaces, c->n_interfaces);
	*v = s;
	return v;
}

static const struct {
	unsigned int flag;
	const char *description;
} marks[] = {{CHAOS_CAPTURED_DROPPED, "dropped"}, {CHAOS_CAPTURED_COPY, "this is the duplicate"}};

static void append_item(struct text *t, const char **sep, const char *description)
{
	text__put(t, *sep, strlen(*sep));
	text__put(t, description, strlen(description));
	*sep = ", ";
}

/*
 * Writes a packet comment such as "fault cut: dropped", or nothing if no fault acted on the packet.
 */
static void describe_faults(const struct experiment *e, const struct chaos_captured *x,
			    struct text *t)
{
	const char *sep = "fault ";

	for (size_t i = 0; i < e->n_faults && i < 64; i++)
		if (x->faults >> i & 1)
			append_item(t, &sep, e->faults[i].name);
	sep = t->n ? ": " : "";
	for (size_t i = 0; i < ARRAY_SIZE(marks); i++)
		if (x->flags & marks[i].flag)
			append_item(t, &sep, marks[i].description);
	for (size_t i = 0; i < CHAOS_FAULT_TYPES; i++)
		if (x->types >> i & 1 && fault_types[i]->capture_label)
			append_item(t, &sep, fault_types[i]->capture_label);
	if (x->flags & CHAOS_CAPTURED_DELAYED)
		text__add(t, "%sdelayed by %.3f ms", sep, (double)x->delay_ns / NS_PER_MS);
	if (t->n && x->segs > 1)
		text__add(t, " (%u wire packets)", x->segs);
}

static int write_packet(void *arg, const struct chaos_captured *x, const char *node,
			const char *ifname)
{
	struct capture *c = arg;
	const struct capture_interface *s = c->failed ? NULL : interface_of(c, x, node, ifname);
	char description[COMMENT_MAX];
	struct text t = text__in(description, sizeof(description));
	struct pcapng_packet p = {
		.realtime_ns = (int64_t)x->ts_ns + c->realtime_ns,
		.wire_len = x->wire_len,
		.len = x->len,
		.data = x->data,
		.inbound = x->direction == CHAOS_INGRESS,
	};

	if (!s || !s->selected)
		return 0;
	describe_faults(c->e, x, &t);
	p.interface = s->number;
	p.comment = t.n ? description : NULL;
	c->failed = pcapng__packet(c->file, &p) < 0;
	return 0; /* the ring must be drained even if writing has failed */
}

static void free_capture(struct capture *c)
{
	dp_capture__close(c->ring);
	free(c->interfaces);
	free(c);
}

int capture__open(const struct experiment *e, struct journal *journal, struct dataplane *dp,
		  const char *run_id, struct capture **ret, struct error *err)
{
	_cleanup_free_ char *path = NULL, *description = NULL;
	struct capture *c;
	int r;

	c = xcalloc(1, sizeof(*c));
	path = xasprintf("%s/capture.pcapng", journal__dir(journal));
	description = xasprintf("%s, run %s; comments say what the faults did to a packet", e->name,
				run_id);
	c->e = e;
	c->journal = journal;
	c->realtime_ns = clock__realtime() - clock__now();
	r = dataplane__open_capture(dp, write_packet, c, &c->ring, err);
	if (r) {
		free_capture(c);
		return r;
	}
	r = pcapng__open(path, (uint64_t)e->capture.max.from, "chaos", description, &c->file, err);
	if (r) {
		free_capture(c);
		return r;
	}
	*ret = c;
	return 0;
}

void capture__drain(struct capture *c)
{
	if (c)
		dp_capture__drain(c->ring);
}

void capture__close(struct capture *c)
{
	struct pcapng_counts n;
	uint64_t lost;
	int r;

	if (!c)
		return;
	dp_capture__drain(c->ring);
	lost = dp_capture__lost(c->ring);
	n = pcapng__counts(c->file);
	r = pcapng__close(c->file, lost, clock__now() + c->realtime_ns);
	if (r)
		journal__note(c->journal, NOTE_ERROR, "capture.pcapng ends early: %s",
			      strerror(-r));
	if (n.omitted)
		journal__note(
			c->journal, NOTE_WARNING,
			"capture.pcapng is full: %llu packets were written, %llu later ones were not",
			(unsigned long long)n.packets, (unsigned long long)n.omitted);
	if (lost)
		journal__note(
			c->journal, NOTE_WARNING,
			"%llu packets are missing in capture.pcapng: the ring buffer overflowed",
			(unsigned long long)lost);
	free_capture(c);
}
