// SPDX-License-Identifier: GPL-2.0-only
/*
 * capture.c: capture.pcapng of a run: the packets of the chosen endpoints. A packet's comment says
 * what the faults did to it. The loop of the run reads the ring of packets. If it is late and the
 * ring overflows, the lost packets are counted.
 */
#include "run/internal.h"

#include "spec/faults/fault_type.h"
#include "inject/datapath/capture.h"
#include "lib/array.h"
#include "lib/text.h"
#include "observe/traffic/pcapng.h"

#include <stdio.h>
#include <string.h>

#define COMMENT 400

/* An interface of the file. */
struct seen {
	uint32_t netns, ifindex, number;
	bool raw, chosen;
};

struct capture {
	struct run *run;
	struct dp_capture *ring;
	struct pcapng *file;
	/* CLOCK_REALTIME - CLOCK_MONOTONIC at the start: later steps do not matter */
	int64_t realtime_ns;
	struct seen *seen;
	size_t n_seen;
	bool failed;
};

static bool is_chosen(const struct capture_options *o, const char *node)
{
	return !o->n_endpoints || (node && names__contain(o->endpoints, o->n_endpoints, node));
}

static const struct seen *interface_of(struct capture *c, const struct chaos_captured *x,
				       const char *node, const char *ifname)
{
	const struct capture_options *o = &c->run->e->capture;
	struct seen s = {x->netns, x->ifindex, 0, x->raw, is_chosen(o, node)}, *v;
	char name[160];

	for (size_t i = 0; i < c->n_seen; i++)
		if (c->seen[i].netns == x->netns && c->seen[i].ifindex == x->ifindex &&
		    c->seen[i].raw == s.raw)
			return &c->seen[i];
	if (node)
		snprintf(name, sizeof(name), "%s/%s", node, ifname);
	else
		snprintf(name, sizeof(name), "ifindex %u", x->ifindex);
	if (s.chosen && pcapng__interface(c->file, name, s.raw ? PCAPNG_RAW : PCAPNG_ETHERNET,
					  o->snaplen, &s.number))
		return NULL;
	v = ARRAY_ADD(c->seen, c->n_seen);
	*v = s;
	return v;
}

static const struct {
	unsigned int flag;
	const char *words;
} marks[] = {{CHAOS_CAPTURED_DROPPED, "dropped"}, {CHAOS_CAPTURED_COPY, "this is the duplicate"}};

static void add(struct text *t, const char **sep, const char *words)
{
	text__put(t, *sep, strlen(*sep));
	text__put(t, words, strlen(words));
	*sep = ", ";
}

/* "fault cut: dropped"; "" if nothing was done. */
static void comment(const struct run *run, const struct chaos_captured *x, struct text *t)
{
	const char *sep = "fault ";

	for (size_t i = 0; i < run->e->n_faults && i < 64; i++)
		if (x->faults >> i & 1)
			add(t, &sep, run->e->faults[i].name);
	sep = t->n ? ": " : "";
	for (size_t i = 0; i < ARRAY_SIZE(marks); i++)
		if (x->flags & marks[i].flag)
			add(t, &sep, marks[i].words);
	for (size_t i = 0; i < CHAOS_FAULT_TYPES; i++)
		if (x->types >> i & 1 && fault_types[i]->done)
			add(t, &sep, fault_types[i]->done);
	if (x->flags & CHAOS_CAPTURED_DELAYED)
		text__add(t, "%sdelayed by %.3f ms", sep, (double)x->delay_ns / NS_PER_MS);
	if (t->n && x->segs > 1)
		text__add(t, " (%u wire packets)", x->segs);
}

static int take(void *arg, const struct chaos_captured *x, const char *node, const char *ifname)
{
	struct capture *c = arg;
	const struct seen *s = c->failed ? NULL : interface_of(c, x, node, ifname);
	char words[COMMENT];
	struct text t = text__in(words, sizeof(words));
	struct pcapng_packet p = {
		.realtime_ns = (int64_t)x->ts_ns + c->realtime_ns,
		.wire_len = x->wire_len,
		.len = x->len,
		.data = x->data,
		.inbound = x->direction == CHAOS_INGRESS,
	};

	if (!s || !s->chosen)
		return 0;
	comment(c->run, x, &t);
	p.interface = s->number;
	p.comment = t.n ? words : NULL;
	c->failed = pcapng__packet(c->file, &p) < 0;
	return 0; /* go on: the ring must be emptied even if the file has failed */
}

static void free_capture(struct capture *c)
{
	dp_capture__close(c->ring);
	free(c->seen);
	free(c);
}

int capture__open(struct run *run, struct error *err)
{
	_cleanup_free_ char *path = NULL, *words = NULL;
	struct capture *c;
	int r;

	if (!run->plan->dp.capture_snaplen || !run->dir)
		return 0;
	c = xcalloc(1, sizeof(*c));
	path = xasprintf("%s/capture.pcapng", run->dir);
	words = xasprintf("%s, run %s; comments say what the faults did to a packet", run->e->name,
			  run->id);
	c->run = run;
	c->realtime_ns = clock__realtime() - clock__now();
	r = dataplane__open_capture(run->dp, take, c, &c->ring, err)
		    ?: pcapng__open(path, (uint64_t)run->e->capture.max.from, "chaos", words,
				    &c->file, err);
	if (r) {
		free_capture(c);
		return r;
	}
	run->capture = c;
	return 0;
}

void capture__drain(struct run *run)
{
	if (run->capture)
		dp_capture__drain(run->capture->ring);
}

void capture__close(struct run *run)
{
	struct capture *c = run->capture;
	struct pcapng_counts n;
	uint64_t lost;
	int r;

	if (!c)
		return;
	run->capture = NULL;
	dp_capture__drain(c->ring);
	lost = dp_capture__lost(c->ring);
	n = pcapng__counts(c->file);
	r = pcapng__close(c->file, lost, clock__now() + c->realtime_ns);
	if (r)
		run__note(run, "error", "capture.pcapng ends early: %s", strerror(-r));
	if (n.omitted)
		run__note(
			run, "warning",
			"capture.pcapng is full: %llu packets are written, %llu after them are not",
			(unsigned long long)n.packets, (unsigned long long)n.omitted);
	if (lost)
		run__note(run, "warning",
			  "%llu packets are missing in capture.pcapng: they came too fast",
			  (unsigned long long)lost);
	free_capture(c);
}
