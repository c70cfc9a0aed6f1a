// SPDX-License-Identifier: GPL-2.0-only
/*
 * consumer.c: the consumers of a log. Each is a thread that polls, and records every message. A
 * poll is no operation, so an empty one says nothing about availability.
 *
 * When the producers have stopped, the consumers go on until they have received every acknowledged
 * message. Messages that were lost or skipped never arrive, so it is also enough that they have
 * reached the end of the log, and have received nothing for 3 s.
 */
#include "lib/cleanup.h"
#include "lib/memory.h"
#include "record/fields.h"
#include "observe/workload/state.h"
#include "observe/workload/consumer.h"
#include "observe/workload/reporter.h"

#include <string.h>
#include <sys/param.h>

#define ERROR_BACKOFF_NS (100 * NS_PER_MS)
#define DRAIN_POLL_NS (50 * NS_PER_MS)
#define UNSUBSCRIBE_NS (2 * NS_PER_S)
#define FIND_ENDS_NS (3 * NS_PER_S)

/* A group, or a consumer that is in none. */
struct load_subscription {
	struct ledger *received;
	struct subscription_progress { /* in shared memory */
		_Atomic int64_t received_ns;
		_Atomic bool draining, drained;
	} * progress;
};

struct consumer_thread {
	struct load_worker *owner;
	int index;
	pthread_t thread;
};

static size_t n_subscriptions(const struct load *l)
{
	return l->cfg.w.consumer.group ? 1 : l->cfg.w.clients;
}

void consumers__init(struct load *l)
{
	l->subscriptions = xcalloc(n_subscriptions(l), sizeof(*l->subscriptions));
	for (size_t i = 0; i < n_subscriptions(l); i++) {
		struct load_subscription *s = &l->subscriptions[i];

		s->received = ledger__new_like(l->cfg.log->ledger);
		s->progress = shared__new(sizeof(*s->progress));
	}
}

void consumers__reset(struct load *l)
{
	for (size_t i = 0; l->subscriptions && i < n_subscriptions(l); i++) {
		ledger__free(l->subscriptions[i].received);
		shared__free(l->subscriptions[i].progress, sizeof(struct subscription_progress));
	}
	free(l->subscriptions);
}

/* --- in the worker ---------------------------------------------------------------------------- */

/* Takes ownership of @o, which has the fields that depend on @event. */
static void record(const struct consumer_thread *t, const char *event, int64_t now, json_t *o)
{
	const struct load *l = t->owner->load;

	if (!l->journal)
		return json_decref(o);
	fields__string(o, "consumers", l->cfg.w.name);
	fields__int(o, "client", t->index);
	fields__string(o, "node", t->owner->instance.node);
	fields__string(o, "event", event);
	journal__append(l->journal, EVENT_CONSUMER, now, o);
}

static void record_poll(const struct consumer_thread *t, struct load_subscription *s,
			const struct poll_result *polled)
{
	const int64_t now = clock__now();

	if (polled->assigned)
		record(t, "assigned", now, json_object());
	if (polled->reset)
		record(t, "reset", now, json_object());
	for (const struct log_message *m = polled->messages; m < polled->messages + polled->n;
	     m++) {
		json_t *o;

		if (m->value < t->owner->load->cfg.log->base)
			continue; /* It is from an earlier run. */
		o = json_object();
		fields__int(o, "partition", m->partition);
		fields__int(o, "offset", m->offset);
		fields__int(o, "value", m->value);
		record(t, "received", now, o);
		ledger__expect(s->received, m->value);
	}
	if (polled->n)
		s->progress->received_ns = now;
	s->progress->drained = polled->drained;
}

static void record_error(const struct consumer_thread *t, const struct response *resp)
{
	json_t *o = json_object();

	fields__redacted(o, "error", resp->error);
	record(t, "failed", clock__now(), o);
}

static struct load_subscription *subscription_of(const struct consumer_thread *t)
{
	const struct load *l = t->owner->load;

	return &l->subscriptions[l->cfg.w.consumer.group ? 0 : t->index];
}

/* Polls until the worker is stopped. Returns whether the server had nothing more by then. */
static bool poll_all(const struct consumer_thread *t, struct store *store)
{
	const struct load *l = t->owner->load;
	struct load_subscription *s = subscription_of(t);
	struct poll_result polled = {0};
	struct response last = {0};
	int64_t due = 0;

	while (!halt__wait_until(&t->owner->worker.halt, due)) {
		struct response resp;

		store->draining = s->progress->draining;
		resp = store__poll(store, clock__now() + POLL_WAIT_NS + l->cfg.w.timeout_ns,
				   &polled);
		record_poll(t, s, &polled);
		if (resp.outcome != OUTCOME_OK && strcmp(resp.error, last.error) != 0)
			record_error(t, &resp);
		last = resp.outcome == OUTCOME_OK ? (struct response){0} : resp;
		due = resp.outcome == OUTCOME_OK ? 0 : clock__now() + ERROR_BACKOFF_NS;
	}
	return polled.drained;
}

/* Without this, skipped messages that no later one follows would seem to be still on their way. */
static void record_ends(const struct consumer_thread *t, struct store *store)
{
	const struct load *l = t->owner->load;
	const struct load_subscription *s = subscription_of(t);

	if (!store->ops->is_at_end || !s->progress->draining ||
	    (!l->cfg.shared_run_id && ledger__includes(s->received, l->cfg.log->ledger, false)))
		return;
	store->deadline_ns = clock__now() + FIND_ENDS_NS;
	for (int i = 0; i < PARTITIONS_MAX && clock__now() < store->deadline_ns; i++)
		if (store->ops->is_at_end(store, i))
			record(t, "at_end", clock__now(), json_pack("{s:i}", "partition", i));
}

static void *consume(void *arg)
{
	const struct consumer_thread *t = arg;
	const struct load *l = t->owner->load;
	const struct store_spec spec = load__spec(l, t->owner, t->index);
	struct store *store;
	json_t *o;

	if (halt__wait_until(&t->owner->worker.halt, l->pacing.start_ns))
		return NULL;
	record(t, "started", clock__now(), json_object());
	store = store__open(l->ops, &spec);
	o = json_object();
	fields__bool(o, "drained", poll_all(t, store));
	record_ends(t, store);
	record(t, "stopped", clock__now(), o);
	store__close(store);
	return NULL;
}

void consumers__run(struct load *l, struct load_worker *p)
{
	struct consumer_thread threads[CONSUMERS_MAX];
	pthread_t reporter;
	size_t n = 0;

	for (size_t i = load__first_client(l, p); i < l->cfg.w.clients; i += l->n_instances) {
		struct consumer_thread *t = &threads[n++];
		int r;

		*t = (struct consumer_thread){.owner = p, .index = (int)i};
		r = pthread_create(&t->thread, NULL, consume, t);
		if (r)
			worker__fail("consumer %zu on %s: %s", i, p->instance.node, strerror(r));
	}
	if (n && l->journal && l->ops->settings &&
	    !pthread_create(&reporter, NULL, reporter__run, p))
		pthread_join(reporter, NULL);
	for (size_t i = 0; i < n; i++)
		pthread_join(threads[i].thread, NULL);
	p->counts->ended = true;
}

struct subscriber {
	struct store *store;
	struct response resp;
	pthread_t thread;
	bool has_thread;
};

static void *subscribe(void *arg)
{
	struct subscriber *s = arg;

	s->store->ops->subscribe(s->store, &s->resp);
	return NULL;
}

/* Each subscription may have to elect a leader, so they are created in parallel. */
struct response consumers__subscribe(const struct load_worker *p, int64_t deadline_ns)
{
	const struct load *l = p->load;
	struct subscriber v[CONSUMERS_MAX];
	struct response resp = {0};
	size_t n = 0;

	for (size_t i = load__first_client(l, p); i < l->cfg.w.clients; i += l->n_instances) {
		const struct store_spec spec = load__spec(l, p, (int)i);
		struct subscriber *s = &v[n++];

		*s = (struct subscriber){.store = store__open(l->ops, &spec)};
		s->store->deadline_ns = deadline_ns;
		s->has_thread = !pthread_create(&s->thread, NULL, subscribe, s);
		if (!s->has_thread)
			subscribe(s);
		if (l->cfg.w.consumer.group)
			break;
	}
	for (struct subscriber *s = v; s < v + n; s++) {
		if (s->has_thread)
			pthread_join(s->thread, NULL);
		if (s->resp.outcome != OUTCOME_OK)
			resp = s->resp;
		store__close(s->store);
	}
	return resp;
}

static int open_tls(void *arg, struct error *err)
{
	return load__open_tls(arg, err);
}

/* Each member of a group tries, because some may not reach their server. */
static void unsubscribe(void *arg)
{
	const struct load_worker *p = arg;
	const struct load *l = p->load;
	const int64_t deadline_ns = clock__now() + UNSUBSCRIBE_NS;

	for (size_t i = load__first_client(l, p); i < l->cfg.w.clients; i += l->n_instances) {
		const struct store_spec spec = load__spec(l, p, (int)i);
		struct store *store = store__open(l->ops, &spec);

		store->deadline_ns = deadline_ns;
		l->ops->unsubscribe(store);
		store__close(store);
	}
}

/* --- in the controller ------------------------------------------------------------------------ */

void load__unsubscribe(struct load *l)
{
	/* Another machine may still use a subscription, so it is left to expire. */
	if (!l->cfg.log || !l->ops->unsubscribe || !l->started || l->unsubscribed ||
	    l->cfg.shared_run_id)
		return;
	l->unsubscribed = true;
	for (struct load_worker *p = l->instances; p < l->instances + l->n_instances; p++) {
		const struct worker_job job = {.netns_fd = p->instance.netns_fd,
					       .open = open_tls,
					       .run = unsubscribe,
					       .arg = p};
		struct error err = {0};

		if (job.netns_fd >= 0)
			worker__start(&p->worker, &job, &err);
	}
	for (size_t i = 0; i < l->n_instances; i++)
		worker__join(&l->instances[i].worker, clock__now() + 2 * UNSUBSCRIBE_NS);
}

static bool has_caught_up(const struct load *l, const struct load_subscription *s, int64_t since_ns,
			  int64_t settle_ns)
{
	const struct load *log = l->cfg.log;
	const int64_t last_ns = s->progress->received_ns;
	const bool quiet =
		clock__now() - SETTLE_QUIET_NS >= (last_ns > since_ns ? last_ns : since_ns);

	/* The ledgers know nothing of the producers and consumers on other machines. */
	if (l->cfg.shared_run_id)
		return quiet && settle_ns < 0;
	if (ledger__includes(s->received, log->ledger, false))
		return true;
	return quiet && (l->ops->ordered ? ledger__includes(s->received, log->ledger, true)
					 : s->progress->drained);
}

void load__begin_drain(struct load *l)
{
	for (size_t i = 0; i < n_subscriptions(l); i++)
		l->subscriptions[i].progress->draining = true;
}

void load__drain(struct load *l, int64_t since_ns, int64_t settle_ns, const _Atomic int *stop)
{
	/* The final reads may have waited for a server that has only just returned. */
	const int64_t until_ns = settle_ns >= 0 ? since_ns + settle_ns
						: MAX(since_ns + SETTLE_MAX_NS,
						      clock__now() + SETTLE_UNRESPONSIVE_NS);

	for (size_t i = 0; i < n_subscriptions(l); i++)
		while (!has_caught_up(l, &l->subscriptions[i], since_ns, settle_ns) &&
		       clock__now() < until_ns && !(stop && *stop))
			clock__sleep_until(clock__now() + DRAIN_POLL_NS);
	load__stop(l);
}
