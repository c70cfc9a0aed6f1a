// SPDX-License-Identifier: GPL-2.0-only
/*
 * reporter.c: records the settings of a workload at one instance. It has a thread and a connection
 * of its own, so that querying the server adds nothing to the latency of an operation.
 */
#include "lib/cleanup.h"
#include "record/fields.h"
#include "observe/workload/state.h"
#include "observe/workload/reporter.h"

#define RETRY_NS NS_PER_S

static void record(const struct load_worker *p, const struct setting *s)
{
	const struct workload *w = &p->load->cfg.w;
	/* In the record, consumers belong to the workload that they consume. */
	_cleanup_free_ char *name = w->consumer.log ? xasprintf("%s: %s", w->name, s->name) : NULL;
	json_t *o = json_object();

	fields__string(o, "workload", w->consumer.log ?: w->name);
	fields__string(o, "node", p->instance.node);
	fields__string(o, "name", name ?: s->name);
	fields__redacted(o, "value", s->value);
	fields__string(o, "source", setting_source_names[s->source]);
	journal__append(p->load->journal, EVENT_SETTING, clock__now(), o);
}

void *reporter__run(void *worker)
{
	struct load_worker *p = worker;
	const struct load *l = p->load;
	const struct store_spec spec = load__spec(l, p, -1);
	_cleanup_(settings__reset) struct settings all = {0};
	struct store *s = store__open(l->ops, &spec);
	int64_t due = l->pacing.start_ns;
	bool complete = false;
	size_t recorded = 0;

	while (!complete && !halt__wait_until(&p->worker.halt, due)) {
		s->deadline_ns = clock__now() + l->cfg.w.timeout_ns;
		complete = l->ops->settings(s, &all);
		while (recorded < all.n)
			record(p, &all.v[recorded++]);
		due = clock__now() + RETRY_NS;
	}
	store__close(s);
	return NULL;
}
