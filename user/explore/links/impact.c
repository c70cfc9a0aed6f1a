// SPDX-License-Identifier: GPL-2.0-only
/*
 * impact.c: what the clients of a trial saw of each fault, and which services called others
 * more often than usual.
 */
#include "explore/links/links.h"

#include "record/reader/history.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/hist.h"
#include "lib/json.h"
#include "lib/text.h"

#include <string.h>

/* Answers are slower if they take this much longer, and more than twice the usual time. */
#define SLOWER_NS (100 * NS_PER_MS)
/* With less than half of the usual answers in the last second, users have not recovered. */
#define LAST_NS NS_PER_S
/* With fewer calls it is not a retry storm. */
#define CALLS_MIN 10

const char *const link_users[USER_UNKNOWN + 1] = {"unaffected", "slower",	   "errors",
						  "hangs",	"never came back", "unknown"};

/* ---- requests ---- */

/* -1: there are no values. */
static int64_t median(const struct hist *h)
{
	return hist__quantile(h, 0.5);
}

/* One fault of a trial, with the time after it until the next fault (@end_ns). */
struct episode {
	const struct history *h;
	struct window w;
	int64_t before_ns; /* start of the first fault */
	int64_t end_ns;
	/* requests */
	struct hist usual, ok, failed; /* how long they took */
	size_t asked, failed_before, waited, last;
	int64_t until_ns; /* when the last waiting request had its answer */
};

static void take(struct episode *x, const struct history_op *o)
{
	const int64_t took = o->return_ns - o->invoke_ns;
	const bool ok = o->outcome == OP_OK;

	if (ok && o->return_ns > x->end_ns - LAST_NS && o->return_ns <= x->end_ns)
		x->last++;
	if (o->return_ns < x->before_ns && ok)
		hist__add(&x->usual, took);
	x->failed_before += o->return_ns < x->before_ns && !ok;
	if (o->invoke_ns >= x->w.end_ns ||
	    (o->invoke_ns < x->w.start_ns && o->return_ns <= x->w.end_ns))
		return;
	x->asked++;
	/* For requests that began later, a timeout of the service would not be visible. */
	if (o->return_ns > x->w.end_ns &&
	    o->invoke_ns - x->w.start_ns < (x->w.end_ns - x->w.start_ns) / 3) {
		x->waited++;
		x->until_ns = o->return_ns > x->until_ns ? o->return_ns : x->until_ns;
	} else if (ok) {
		hist__add(&x->ok, took);
	} else {
		hist__add(&x->failed, took);
	}
}

static void read_requests(struct episode *x)
{
	for (size_t i = 0; i < x->h->n_ops; i++) {
		const struct history_op o = history__op(x->h, i);

		if (o.invoke_ns != HISTORY_NONE)
			take(x, &o);
	}
}

static enum link_user judge(struct episode *x)
{
	const double expected = (double)x->usual.n * LAST_NS / (double)x->before_ns;
	const int64_t usual = median(&x->usual), now = median(&x->ok);
	const double failed = (double)x->failed_before / (double)(x->usual.n + x->failed_before);

	if (!x->asked || !x->usual.n)
		return USER_UNKNOWN;
	if ((double)x->last < expected / 2)
		return USER_GONE;
	if (x->waited * 50 > x->asked)
		return USER_HANGS;
	if (x->failed.n > 1 && (double)x->failed.n > (failed + 0.02) * (double)x->asked)
		return USER_ERRORS;
	return now > 2 * usual + SLOWER_NS ? USER_SLOWER : USER_UNAFFECTED;
}

/* ---- calls between services ---- */

struct calls {
	double packets, connections, in_fault;
};

static bool same(const struct history_bins *a, const struct history_bins *b)
{
	return a->client == b->client && a->server == b->server && a->port == b->port &&
	       a->proto == b->proto;
}

static void count(const struct episode *x, const struct history_bins *b, struct calls *c)
{
	for (size_t i = 0; i < b->n; i++) {
		const int64_t middle = b->start_ns + (int64_t)i * b->bin_ns + b->bin_ns / 2;
		const double syn = b->counts[BINS_SYN] ? (double)b->counts[BINS_SYN][i] : 0;

		if (middle < x->before_ns) {
			c->connections += syn;
			if (b->counts[BINS_PACKETS])
				c->packets += (double)b->counts[BINS_PACKETS][i];
		} else if (middle >= x->w.start_ns && middle < x->w.end_ns) {
			c->in_fault += syn;
		}
	}
}

/*
 * How many times as often as usual a service is called for each request of a user. A call is a new
 * connection, because failed calls need one. If connections are kept, each packet on them counts as
 * a call. Then the real factor can be higher.
 */
static double factor(const struct episode *x, const struct calls *c)
{
	const double before = (double)(x->usual.n + x->failed_before);
	const double kept = c->packets - 6 * c->connections;
	const double usual = c->connections > kept ? c->connections : kept;

	if (usual <= 0 || c->in_fault < CALLS_MIN || !x->asked)
		return 0;
	return c->in_fault / (double)x->asked / (usual / before);
}

/* The factor of the link whose calls have risen most, at least 1. @ret_of points into @x->h. */
static double most_retried(const struct episode *x, const struct history_bins **ret_of)
{
	double most = 1;

	for (size_t i = 0; i < x->h->n_bins; i++) {
		const struct history_bins *first = &x->h->bins[i];
		bool seen = first->client == HISTORY_OTHER || first->server == HISTORY_OTHER;
		struct calls c = {0};
		double f;

		for (size_t k = 0; k < i && !seen; k++)
			seen = same(&x->h->bins[k], first);
		if (seen)
			continue;
		for (size_t k = i; k < x->h->n_bins; k++)
			if (same(&x->h->bins[k], first))
				count(x, &x->h->bins[k], &c);
		f = factor(x, &c);
		if (f > most) {
			most = f;
			*ret_of = first;
		}
	}
	return most;
}

/* ---- in words ---- */

static void say(struct episode *x, enum link_user user, struct text *t)
{
	switch (user) {
	case USER_SLOWER:
		text__add(t, "slower: ");
		text__seconds(t, median(&x->ok));
		text__add(t, " instead of ");
		text__seconds(t, median(&x->usual));
		break;
	case USER_ERRORS:
		if (median(&x->failed) <= 2 * median(&x->usual) + SLOWER_NS) {
			text__add(t, "errors at once");
			break;
		}
		text__add(t, "errors after ");
		text__seconds(t, median(&x->failed));
		break;
	case USER_HANGS:
		text__add(t, "hangs until ");
		text__seconds(t, x->until_ns - x->w.end_ns);
		text__add(t, " after it");
		break;
	case USER_GONE:
		text__add(t, "not back ");
		text__seconds(t, x->end_ns - x->w.end_ns);
		text__add(t, " after it");
		break;
	default:
		text__add(t, "%s", link_users[user]);
	}
}

static bool has_hit(const struct history *h, size_t fault)
{
	for (size_t i = 0; i < h->n_fault_events; i++) {
		const struct history_fault_event *e = &h->fault_events[i];

		if (e->fault == (int)fault)
			for (size_t k = 0; k < e->n_edges; k++)
				if (e->edges[k].matched > 0)
					return true;
	}
	return false;
}

static json_t *describe(struct episode *x, size_t fault)
{
	const bool hit = has_hit(x->h, fault);
	const enum link_user user = hit ? judge(x) : USER_UNKNOWN;
	const struct history_bins *retried = NULL;
	const double retries = most_retried(x, &retried);
	struct text says = {0};
	_cleanup_free_ char *words = NULL;
	json_t *o;

	if (hit)
		say(x, user, &says);
	else
		text__add(&says, "nothing was called meanwhile");
	words = text__take(&says);
	o = json_pack("{s:s,s:s,s:s,s:I,s:I,s:I,s:f}", "fault", x->h->faults[fault].name, "user",
		      link_users[user], "says", words, "asked", (json_int_t)x->asked, "failed",
		      (json_int_t)x->failed.n, "waited", (json_int_t)x->waited, "retries",
		      (double)(int)(retries * 10 + 0.5) / 10);
	if (x->usual.n)
		json_object_set_new(o, "usual_ms",
				    json_real((double)median(&x->usual) / NS_PER_MS));
	if (x->ok.n)
		json_object_set_new(o, "median_ms", json_real((double)median(&x->ok) / NS_PER_MS));
	if (x->waited)
		json_object_set_new(o, "until_s",
				    json_real((double)(x->until_ns - x->w.end_ns) / NS_PER_S));
	if (retried)
		json_object_set_new(o, "retried",
				    json_sprintf("%s>%s", history__node(x->h, retried->client),
						 history__node(x->h, retried->server)));
	return o;
}

int link__judge(json_t *link, const struct history *h, const char *run, bool last)
{
	json_t *faults = json_object_get(link, "faults"), *o;
	bool again;
	int n = 0;

	if (!h->n_faults || !h->faults[0].actual.n)
		return 0;

	for (size_t i = 0; i < h->n_faults; i++) {
		struct episode x = {.h = h,
				    .before_ns = h->faults[0].actual.v[0].start_ns,
				    .end_ns = h->duration_ns};

		if (!h->faults[i].actual.n)
			break;
		x.w = h->faults[i].actual.v[0];
		if (i + 1 < h->n_faults && h->faults[i + 1].actual.n)
			x.end_ns = h->faults[i + 1].actual.v[0].start_ns;
		read_requests(&x);
		o = describe(&x, i);
		/* Both results may be due to a slow machine. */
		again = !strcmp(json__text(o, "user", ""), link_users[USER_UNKNOWN]) ||
			!strcmp(json__text(o, "user", ""), link_users[USER_GONE]);
		if (again && !last) {
			json_decref(o);
			break;
		}
		json_object_set_new(o, "run", json_string(run));
		json_array_append_new(faults, o);
		n++;
		if (again)
			break;
	}
	return n;
}
