// SPDX-License-Identifier: GPL-2.0-only
/* links.c: finds the links in a history, and generates the faults that test them. */
#include "explore/links/links.h"

#include "explore/variant.h"
#include "judge/verdict/expect.h"
#include "record/reader/history.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "spec/options/yaml.h"

#include <netinet/in.h>
#include <string.h>

/* ---- the experiment ---- */

bool links__is_expectation(const char *text)
{
	_cleanup_(cleanup_expect) struct expect *e = NULL;
	struct error err = {0};

	return !expect__parse(text, &e, &err) && e->metric->list &&
	       e->metric->list->names == NAMES_EDGES && e->metric->subject == SUBJECT_SYSTEM;
}

int links__experiment(const char *resolved, int64_t timeout_ns, char **ret, struct error *err)
{
	_cleanup_(yaml__reset) struct yaml y = {0};
	struct yaml_node *spec, *loads;
	char timeout[32];
	struct pos pos;
	int r = yaml__parse(resolved, strlen(resolved), &y, &pos, err);

	if (r)
		return r;
	spec = yaml__get(y.root, "spec");
	loads = yaml__get(yaml__get(spec, "observe"), "workloads");
	snprintf(timeout, sizeof(timeout), "%lldms", (long long)(timeout_ns / NS_PER_MS));
	for (size_t i = 0; loads && i < loads->n; i++)
		yaml__set(&y, loads->items[i], "timeout", yaml__new_scalar(&y, timeout));
	variant__filter_conditions(spec, true);
	*ret = yaml__emit(y.root);
	return 0;
}

/* ---- the links ---- */

static bool listens(const struct history *h, int endpoint)
{
	for (size_t i = 0; i < h->n_listens; i++)
		if (h->endpoint_of[h->listens[i].node] == endpoint)
			return true;
	return false;
}

/* True if @endpoint is @user, or runs only clients of the experiment. Its calls are not links. */
static bool is_user(const struct history *h, int endpoint, const char *user)
{
	for (size_t i = 0; i < h->n_workloads; i++)
		for (size_t k = 0; k < h->workloads[i].nodes.n; k++)
			if (h->endpoint_of[h->workloads[i].nodes.v[k]] == endpoint)
				return !listens(h, endpoint) ||
				       (user && !strcmp(h->nodes.v[endpoint], user));
	return false;
}

static json_t *find(const json_t *links, const char *from, const char *to)
{
	json_t *link;
	size_t i;

	json_array_foreach(links, i, link)
		if (!strcmp(json__text(link, "from", ""), from) &&
		    !strcmp(json__text(link, "to", ""), to))
			return link;
	return NULL;
}

static void add_port(json_t *link, const struct history_bins *b)
{
	const char *proto = b->proto == IPPROTO_TCP ? "tcp" : "udp";
	json_t *ports = json_object_get(link, "ports"), *x;
	size_t i;

	if (strcmp(json__text(link, "proto", proto), proto) != 0)
		proto = "both";
	json_object_set_new(link, "proto", json_string(proto));
	json_array_foreach(ports, i, x)
		if (json_integer_value(x) == b->port)
			return;
	json_array_append_new(ports, json_integer(b->port));
}

static void add(json_t *links, const struct history *h, const struct history_bins *b)
{
	const char *from = h->nodes.v[h->endpoint_of[b->client]];
	const char *to = h->nodes.v[h->endpoint_of[b->server]];
	json_t *link = find(links, from, to);

	if (!link) {
		link = json_pack("{s:s,s:s,s:[],s:[]}", "from", from, "to", to, "ports", "faults");
		json_array_append_new(links, link);
	}
	add_port(link, b);
}

json_t *links__find(const struct history *h, const char *user)
{
	json_t *found = json_pack("{s:[],s:[]}", "users", "links");

	for (size_t i = 0; i < h->n_bins; i++) {
		const struct history_bins *b = &h->bins[i];
		const char *key;

		if (b->client == HISTORY_OTHER || b->server == HISTORY_OTHER || !b->port ||
		    h->endpoint_of[b->client] == h->endpoint_of[b->server])
			continue;
		/* The users' host is not a service, even if it runs a DNS server. */
		if (user && !strcmp(h->nodes.v[h->endpoint_of[b->server]], user))
			continue;
		key = is_user(h, h->endpoint_of[b->client], user) ? "users" : "links";
		add(json_object_get(found, key), h, b);
	}
	return found;
}

/* Return the sum of @counter for @link in the run @h, before @until_ns. */
static double count_on(const json_t *link, const struct history *h, enum bins_count counter,
		       int64_t until_ns)
{
	double n = 0;

	for (const struct history_bins *b = h->bins; b && b < h->bins + h->n_bins; b++) {
		if (b->client == HISTORY_OTHER || b->server == HISTORY_OTHER ||
		    strcmp(h->nodes.v[h->endpoint_of[b->client]], json__text(link, "from", "")) !=
			    0 ||
		    strcmp(h->nodes.v[h->endpoint_of[b->server]], json__text(link, "to", "")) != 0)
			continue;
		for (size_t i = 0; b->counts[counter] && i < b->n; i++)
			if (b->start_ns + (int64_t)i * b->bin_ns < until_ns)
				n += (double)b->counts[counter][i];
	}
	return n;
}

bool link__connects_per_request(const json_t *link, const struct history *h)
{
	return h->n_ops && count_on(link, h, BINS_SYN, INT64_MAX) >= 0.9 * (double)h->n_ops;
}

/* ---- the faults ---- */

/* Duration of the baseline before the first fault. */
#define BASELINE_NS (2 * NS_PER_S)
/* With exponential backoff, TCP may retransmit only after as long again as the partition lasted. */
#define BACKOFF_NS(fault_ns) ((fault_ns) + 2 * NS_PER_S)
/* A run needs more than 5 s after the heal to say that a service never recovered. */
#define RECOVERY_MIN_NS (5500 * NS_PER_MS)
#define DELAY "200ms"

bool link__is_bypassed(const json_t *link, const struct history *h, const struct history *usual)
{
	enum { PACKETS_MIN = 8 };
	/* The handshakes of health checks would outweigh the calls. */
	const enum bins_count counter =
		strcmp(json__text(link, "proto", ""), "udp") ? BINS_DATA_PACKETS : BINS_PACKETS;
	/* Neither a cold start nor a periodic job is in both intervals. */
	const double first = count_on(link, usual, counter, BASELINE_NS);
	const double second = count_on(link, usual, counter, 2 * BASELINE_NS) - first;
	const double expected = first < second ? first : second;

	return expected >= PACKETS_MIN && 2 * count_on(link, h, counter, BASELINE_NS) < expected;
}

/* Faults from which connections recover at once come first, since the services may be shared. */
enum link_fault { LINK_RESET, LINK_DELAY, LINK_CUT, LINK_FAULTS };

/* UDP has no connections to reset. */
static enum link_fault first_fault(const json_t *link)
{
	return strcmp(json__text(link, "proto", ""), "udp") ? LINK_RESET : LINK_DELAY;
}

size_t link__trials(const json_t *link)
{
	return LINK_FAULTS - first_fault(link);
}

const char *link__fault_name(const json_t *link, size_t i)
{
	static const char *const names[LINK_FAULTS] = {"reset", "delay", "cut"};

	return names[(first_fault(link) + i) % LINK_FAULTS];
}

/*
 * A fault affects only packets from the caller to the callee, because other packets may belong to
 * calls in the opposite direction.
 */
static json_t *fault(const json_t *link, enum link_fault type)
{
	const char *from = json__text(link, "from", ""), *to = json__text(link, "to", "");

	if (type == LINK_RESET)
		return json_pack("{s:b,s:s,s:s}", "reset", 1, "from", from, "to", to);
	if (type == LINK_DELAY)
		return json_pack("{s:s,s:s,s:s}", "delay", DELAY, "from", from, "to", to);
	return json_pack("{s:{s:{s:s,s:s}}}", "partition", "simplex", "from", from, "to", to);
}

char *link__faults(const json_t *link, size_t i, int64_t fault_ns)
{
	json_t *f = fault(link, first_fault(link) + i);
	json_auto_t *list = json_pack("[o]", f);

	json_object_set_new(f, "name", json_string(link__fault_name(link, i)));
	json_object_set_new(f, "at", json_sprintf("%lldms", (long long)(BASELINE_NS / NS_PER_MS)));
	json_object_set_new(f, "for", json_sprintf("%lldms", (long long)(fault_ns / NS_PER_MS)));
	json_object_set_new(f, "match",
			    json_pack("{s:O}", "dports", json_object_get(link, "ports")));
	return json_dumps(list, JSON_COMPACT);
}

int64_t link__duration(int64_t fault_ns)
{
	const int64_t recovery_ns = BACKOFF_NS(fault_ns);

	return BASELINE_NS + fault_ns +
	       (recovery_ns > RECOVERY_MIN_NS ? recovery_ns : RECOVERY_MIN_NS);
}

int64_t link__timeout(int64_t fault_ns)
{
	return fault_ns + BACKOFF_NS(fault_ns);
}
