// SPDX-License-Identifier: GPL-2.0-only
/*
 * observe_loads.c: the clients of a run. They run in their places, move with them, and read back
 * what they wrote.
 */
#include "lib/array.h"
#include "run/observe_internal.h"

#include "lib/text.h"
#include "lib/units.h"

#include <math.h>
#include <string.h>

enum { FINAL_LIMIT_S = 10 }; /* replicas that do not agree after this time have diverged */

static void free_load_place(struct load_instance *p, size_t n_headers)
{
	free((char *)p->url);
	free((char *)p->body);
	for (size_t i = 0; p->headers && i < n_headers; i++)
		free(p->headers[i].value);
	free((void *)p->headers);
}

/* Replace ${...} in @template, but not ${key}: the clients fill that in for each request. */
static char *expand_keyed(const struct run *run, const struct place *p, const char *template,
			  struct error *err)
{
	static const char key[] = "${key}";
	_cleanup_(cleanup_text) struct text t = {0};

	for (;;) {
		const char *mark = strstr(template, key);
		size_t n = mark ? (size_t)(mark - template) : strlen(template);
		_cleanup_free_ char *part = xstrndup(template, n);
		_cleanup_free_ char *done = observe__expand(run, p, part, err);

		if (!done)
			return NULL;
		text__add(&t, "%s%s", done, mark ? key : "");
		if (!mark)
			return text__take(&t);
		template = mark + strlen(key);
	}
}

/* The request of the clients at @lp to the server at @server. */
static int expand_http(const struct run *run, const struct http_workload *h,
		       const struct place *server, struct load_instance *lp, struct error *err)
{
	struct http_header *headers = xcalloc(h->n_headers + 1, sizeof(*headers));

	lp->headers = headers;
	lp->url = expand_keyed(run, server, h->url, err);
	if (h->body)
		lp->body = expand_keyed(run, server, h->body, err);
	for (size_t i = 0; i < h->n_headers; i++) {
		headers[i].name = h->headers[i].name;
		headers[i].value = expand_keyed(run, server, h->headers[i].value, err);
		if (!headers[i].value)
			return -EINVAL;
	}
	return !lp->url || (h->body && !lp->body) ? -EINVAL : 0;
}

/* Tell the clients at place @i about their place and their server, also after a change. */
static int describe_place(const struct run *run, struct run_load *rl, size_t i, struct error *err)
{
	struct run_seat *seat = &rl->seats[i];
	const struct place *p = seat->place, *server = rl->target ?: p;
	const struct http_workload *h = &rl->workload->http;

	free_load_place(&rl->places[i], h->n_headers);
	seat->names = observe__names(run, server);
	seat->generation = p->generation;
	seat->away = p->netns_fd < 0;
	rl->places[i] = (struct load_instance){
		.node = p->name,
		.netns_fd = p->netns_fd,
		.remote = p->elsewhere,
		.ip = server->ip,
		.lookup = observe__lookup,
		.lookup_arg = &seat->names,
	};
	return h->url ? expand_http(run, h, server, &rl->places[i], err) : 0;
}

/* The places of all endpoints of the workload, in order. */
static int list_places(struct run *run, struct run_load *rl, struct error *err)
{
	const struct workload *w = rl->workload;

	for (size_t i = 0; i < w->n_endpoints; i++) {
		const char *name = w->endpoints[i];

		if (!observe__may_be_absent(run, name) &&
		    !observe__first_place(run, name, &w->pos, err))
			return -EINVAL;
		for (struct place *p = run_places__of(run, name, NULL); p;
		     p = run_places__of(run, name, p))
			ARRAY_ADD(rl->seats, rl->n_places)->place = p;
	}
	rl->places = xcalloc(rl->n_places + 1, sizeof(*rl->places));
	return 0;
}

static void copy_addresses(struct run_load *rl)
{
	snprintf(rl->target_ip, sizeof(rl->target_ip), "%s", rl->target ? rl->target->ip : "");
	snprintf(rl->resource_ip, sizeof(rl->resource_ip), "%s",
		 rl->resource ? rl->resource->ip : "");
}

/*
 * The server of the clients: the first place of endpoint @name; NULL without a name. -ENXIO: it has
 * no place now, but may have one later. -EINVAL with a message: it never will.
 */
static int find_server(const struct run *run, const struct workload *w, const char *name,
		       const struct place **ret, struct error *err)
{
	*ret = NULL;
	if (!name)
		return 0;
	if (observe__may_be_absent(run, name) && !run_places__of(run, name, NULL))
		return -ENXIO;
	*ret = observe__first_place(run, name, &w->pos, err);
	return *ret ? 0 : -EINVAL;
}

/* 1: the run goes on without this workload. */
static int open_load(struct run *run, struct run_load *rl, int64_t answers_by_ns, struct error *err)
{
	const struct workload *w = rl->workload;
	const struct custom_system *system = observe__system(run, w->system);
	struct load_config cfg;
	int r = list_places(run, rl, err);

	if (!r && rl->n_places)
		r = find_server(run, w, w->target, &rl->target, err)
			    ?: find_server(run, w, w->resource, &rl->resource, err);
	if (r == -ENXIO || (!r && !rl->n_places)) {
		run__note(run, "warning",
			  "workload %s: there is no pod for its clients to %s, so there are none",
			  w->name, r ? "ask" : "be in");
		return 1;
	}
	for (size_t i = 0; i < rl->n_places && !r; i++)
		r = describe_place(run, rl, i, err);
	if (r)
		return r;
	copy_addresses(rl);
	cfg = (struct load_config){
		.w = *w,
		.custom = system ? system->workload : NULL,
		.instances = rl->places,
		.n_instances = rl->n_places,
		.resource_ip = rl->resource ? rl->resource_ip : NULL,
		.seed = run->e->seed,
		.ready_by_ns = answers_by_ns,
		.stop = &run->halt,
	};
	if (run->start_realtime_ns && run->opts->node) {
		cfg.shared = (uint64_t)run->start_realtime_ns;
		cfg.member = run->opts->node;
		cfg.joined_ns = run->joined_ns;
	}
	return load__open(&cfg, &rl->load, err);
}

static void go_away(struct run *run, struct run_load *rl, size_t i)
{
	rl->seats[i].away = true;
	run__note(
		run, "info",
		"workload %s: clients at %s wait until it is back; operations that are due before are not sent",
		rl->workload->name, rl->seats[i].place->name);
}

static void come_back(struct run *run, struct run_load *rl, size_t i)
{
	struct error err = {0};
	int r;

	load__join(rl->load, i);
	r = describe_place(run, rl, i, &err);
	r = r ? r
	      : load__resume(rl->load, i, &rl->places[i], rl->resource ? rl->resource_ip : NULL,
			     &err);
	if (r)
		run__note(run, "warning", "workload %s: no clients at %s: %s", rl->workload->name,
			  rl->seats[i].place->name, err.msg);
}

static void follow_load(struct run *run, struct run_load *rl)
{
	bool moved =
		(rl->target && *rl->target->ip && strcmp(rl->target_ip, rl->target->ip) != 0) ||
		(rl->resource && *rl->resource->ip &&
		 strcmp(rl->resource_ip, rl->resource->ip) != 0);

	for (size_t i = 0; i < rl->n_places; i++) {
		const struct place *p = rl->seats[i].place;
		bool gone = p->netns_fd < 0, other = p->generation != rl->seats[i].generation;

		if (!rl->seats[i].away && (gone || other || moved))
			load__suspend(rl->load, i, p->elsewhere);
		if (gone && !rl->seats[i].away)
			go_away(run, rl, i);
	}
	if (moved)
		copy_addresses(rl);
	for (size_t i = 0; i < rl->n_places; i++) {
		const struct place *p = rl->seats[i].place;

		if (p->netns_fd >= 0 &&
		    (rl->seats[i].away || moved || p->generation != rl->seats[i].generation))
			come_back(run, rl, i);
	}
}

void loads__follow(struct run *run)
{
	for (size_t i = 0; i < run->n_loads && run->loading; i++)
		follow_load(run, &run->loads[i]);
}

/* Warn if there are too few clients for the rate: each has only one operation at a time. */
static void check_rate(struct run *run, struct run_load *rl)
{
	const struct workload *w = rl->workload;
	struct load_latency t;
	char each[32];
	double most;

	if (rl->too_few || w->mode != LOAD_OPEN)
		return;
	load__latency(rl->load, &t);
	if (t.service_p50_ns <= 0)
		return;
	most = w->clients * (double)NS_PER_S / (double)t.service_p50_ns;
	/* 0.8: a margin, because the median differs from the mean */
	if (most > 0.8 * w->rate_per_s)
		return;
	rl->too_few = true;
	run__note(
		run, "warning",
		"workload %s: an operation takes %s, so %u client%s at most %.3g operations/s, not %.4g; the workload needs %.0f clients",
		w->name, units__format_duration(t.service_p50_ns, each, sizeof(each)), w->clients,
		w->clients == 1 ? " does" : "s do", most, w->rate_per_s,
		ceil(w->clients * w->rate_per_s / most));
}

void loads__check_rates(struct run *run)
{
	for (size_t i = 0; i < run->n_loads && run->loading; i++)
		check_rate(run, &run->loads[i]);
}

static void free_load(struct run_load *rl)
{
	load__free(rl->load);
	for (size_t i = 0; rl->places && i < rl->n_places; i++)
		free_load_place(&rl->places[i], rl->workload->http.n_headers);
	free(rl->places);
	free(rl->seats);
	*rl = (struct run_load){0};
}

int observe__open_loads(struct run *run, int64_t answers_by_ns, struct error *err)
{
	int r = 0;

	run->loads = xcalloc(run->e->n_workloads + 1, sizeof(*run->loads));
	for (size_t i = 0; r >= 0 && i < run->e->n_workloads; i++) {
		struct run_load *rl = &run->loads[run->n_loads];

		rl->workload = &run->e->workloads[i];
		r = open_load(run, rl, answers_by_ns, err);
		if (r)
			free_load(rl);
		else
			run->n_loads++;
	}
	return r < 0 ? r : 0;
}

int observe__begin_loads(struct run *run, struct error *err)
{
	int r = 0;

	for (size_t i = 0; !r && i < run->n_loads; i++)
		r = load__start(run->loads[i].load, run->rec, err);
	run->loading = !r;
	return r;
}

void observe__stop_loads(struct run *run)
{
	run->loading = false;
	for (size_t i = 0; i < run->n_loads; i++)
		load__stop(run->loads[i].load);
}

bool observe__has_final(const struct run *run)
{
	for (size_t i = 0; i < run->n_loads; i++)
		if (load__has_state(run->loads[i].load))
			return true;
	return false;
}

void observe__final(struct run *run)
{
	for (size_t i = 0; i < run->n_loads; i++)
		load__final_read(run->loads[i].load, FINAL_LIMIT_S * NS_PER_S, &run->halt);
}

void loads__free(struct run *run)
{
	for (size_t i = 0; i < run->n_loads; i++)
		free_load(&run->loads[i]);
	free(run->loads);
}
