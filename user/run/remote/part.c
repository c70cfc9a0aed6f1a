// SPDX-License-Identifier: GPL-2.0-only
#include "run/remote/part.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "run/remote/connection.h"

#include <poll.h>

enum { IDLE_POLL_MS = 10 };

struct machine_part {
	struct channel *agent;
	int64_t received_ns;
	bool ready;	/* the coordinator has been notified */
	json_t *view;	/* the latest one, or NULL */
	int64_t ticket; /* numbers the requests for the lock, so that an old view grants none */
};

json_t *part__string(const char *text)
{
	_cleanup_free_ char *copy = NULL;
	json_t *s = json_string(text);

	if (s)
		return s;
	copy = xstrdup(text);
	for (char *c = copy; *c; c++)
		if (*c & 0x80)
			*c = '?';
	return json_string(copy);
}

static void on_event(void *arg, int64_t t_ns, const char *text, bool is_count)
{
	struct machine_part *p = arg;

	channel__send(p->agent, "log",
		      json_pack("{s:I,s:o,s:b}", "t_ns", (json_int_t)t_ns, "text",
				part__string(text), "is_count", is_count));
}

/* The instances of other machines have no roles and no clients here, and are left out. */
static void on_tick(void *arg, const json_t *status)
{
	struct machine_part *p = arg;
	json_t *copy, *nodes, *x;
	size_t i;

	if (channel__flush(p->agent) > CHANNEL_BACKLOG)
		return;
	copy = json_copy((json_t *)status);
	nodes = json_array();
	json_array_foreach(json_object_get(status, "nodes"), i, x)
		if (json_array_size(json_object_get(x, "roles")) ||
		    json_is_number(json_object_get(x, "acks_per_s")))
			json_array_append(nodes, x);
	json_object_set_new(copy, "nodes", nodes);
	channel__send(p->agent, "status", copy);
}

static int receive_views(struct machine_part *p, int64_t timeout_ns, struct error *err)
{
	json_t *m;
	int r;

	while ((r = channel__receive(p->agent, &m)) > 0) {
		json_decref(p->view);
		p->view = m;
		p->received_ns = clock__now();
	}
	if (r)
		return err__set(err, r, "the connection to the coordinator was closed");
	if (clock__now() - p->received_ns > timeout_ns)
		return err__set(err, -ETIMEDOUT, "the coordinator does not respond");
	return 0;
}

static int on_poll(void *arg, bool started, json_t **ret_view, struct error *err)
{
	struct machine_part *p = arg;
	int r;

	if (!p->ready)
		channel__send(p->agent, "ready", NULL);
	p->ready = true;
	r = receive_views(p, started ? LEASE_S * NS_PER_S : CONNECTION_TIMEOUT_NS, err);
	if (r)
		return r;
	*ret_view = json_incref(p->view);
	return 0;
}

static const json_t *exchange_reads(void *arg, const char *workload, json_t *own)
{
	struct machine_part *p = arg;

	channel__send(p->agent, "read",
		      json_pack("{s:s,s:o}", "workload", workload, "result", own));
	if (receive_views(p, LEASE_S * NS_PER_S, NULL))
		return NULL;
	return json_object_get(json_object_get(p->view, "reads"), workload) ?: json_null();
}

static bool lock_reads(void *arg, const _Atomic int *stop)
{
	struct machine_part *p = arg;

	channel__send(p->agent, "lock", json_pack("{s:I}", "ticket", (json_int_t)++p->ticket));
	while (!receive_views(p, LEASE_S * NS_PER_S, NULL) && !(stop && *stop)) {
		if (json__integer(p->view, "lock", 0) == p->ticket)
			return true;
		channel__flush(p->agent);
		poll(NULL, 0, IDLE_POLL_MS);
	}
	return false;
}

static void unlock_reads(void *arg)
{
	struct machine_part *p = arg;

	channel__send(p->agent, "unlock", NULL);
	channel__flush(p->agent);
}

static int await_machines(void *arg, enum final_stage stage, const _Atomic int *cancel,
			  struct error *err)
{
	struct machine_part *p = arg;

	channel__send(p->agent, "final", json_pack("{s:i}", "stage", stage));
	for (;;) {
		const int r = receive_views(p, LEASE_S * NS_PER_S, err);

		if (r || *cancel || json__integer(p->view, "final", 0) >= stage)
			return r;
		channel__flush(p->agent);
		poll(NULL, 0, IDLE_POLL_MS);
	}
}

void part__run(const struct experiment *e, const struct run_options *opts, uint64_t run_number,
	       int fd)
{
	struct machine_part p = {.agent = channel__new(fd, fd), .received_ns = clock__now()};
	_cleanup_(run_result__reset) struct run_result res = {0};
	struct run_options part_opts = *opts;
	struct error err = {0};
	int status;

	part_opts.last = part_opts.no_report = part_opts.start_in_members = true;
	part_opts.node = e->machine;
	part_opts.ui = (struct run_ui){.event = on_event, .tick = on_tick, .arg = &p};
	/* A new role or decision is reported at once, so that it arrives within the lead time. */
	part_opts.watch = on_tick;
	part_opts.watch_arg = &p;
	part_opts.coordinator = &(struct run_coordinator){.run_number = run_number,
							  .fd = fd,
							  .poll = on_poll,
							  .exchange_reads = exchange_reads,
							  .lock_reads = lock_reads,
							  .unlock_reads = unlock_reads,
							  .await_machines = await_machines,
							  .arg = &p};
	status = run__execute(e, &part_opts, &res, &err);
	channel__send(p.agent, "ended",
		      json_pack("{s:i,s:o,s:O*,s:O*,s:o*}", "exit", status, "error",
				part__string(err.msg), "faults", res.faults, "warnings",
				res.warnings, "impairment",
				res.impairment ? part__string(res.impairment) : NULL));
	channel__drain(p.agent, LEASE_S * 1000);
	channel__free(p.agent);
	json_decref(p.view);
}
