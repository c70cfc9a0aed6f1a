// SPDX-License-Identifier: GPL-2.0-only
/* expect_names.c: finds names in an expectation that the file does not have. */
#include "judge/analysis/analysis.h"
#include "judge/analysis/expect_schema.h"
#include "lib/cleanup.h"
#include "lib/memory.h"
#include "lib/nearest.h"
#include "lib/text.h"

#include <errno.h>
#include <string.h>

#define ALL_SHOWN 5 /* of more names, only one is shown */

struct list {
	const char *what;
	const char *const *v;
	size_t n;
	bool members; /* also ENDPOINT/MEMBER */
};

static int unknown(const struct list *l, const char *name, size_t len, struct error *err)
{
	_cleanup_(cleanup_text) struct text t = {0};
	_cleanup_free_ char *own = xstrndup(name, len);
	const char *near = nearest__word(own, l->v, l->n);

	if (near)
		return err__set(err, -EINVAL, "no %s `%.60s`; did you mean `%.60s`?", l->what, own,
				near);
	if (!l->n)
		return err__set(err, -EINVAL, "no %s `%.60s`: there are none", l->what, own);
	if (l->n > ALL_SHOWN)
		return err__set(err, -EINVAL, "no %s `%.60s`; expected one of %zu, such as `%.60s`",
				l->what, own, l->n, l->v[0]);
	for (size_t i = 0; i < l->n; i++)
		text__add(&t, "%s`%.40s`", !i ? "" : i + 1 == l->n ? " or " : ", ", l->v[i]);
	return err__set(err, -EINVAL, "no %s `%.60s`; expected %s", l->what, own, t.v ? t.v : "?");
}

static int find(const struct list *l, const char *name, size_t len, struct error *err)
{
	for (size_t i = 0; i < l->n; i++) {
		size_t n = strlen(l->v[i]);

		if (!strncmp(name, l->v[i], n) &&
		    (len == n || (l->members && len > n && name[n] == '/')))
			return 0;
	}
	return unknown(l, name, len, err);
}

/* Find several names, which are separated by @between. */
static int find_each(const struct list *l, const char *names, const char *between,
		     const char **ret_at, struct error *err)
{
	int r = 0;

	for (const char *s = names; !r; s += strcspn(s, between) + 1) {
		*ret_at = s;
		r = find(l, s, strcspn(s, between), err);
		if (!s[strcspn(s, between)])
			break;
	}
	return r;
}

/* The name of a check is the name of its workload, sometimes with a suffix. */
static int find_check(const struct expect_names *x, const char *name, struct error *err)
{
	static const char *const more[] = {"", "-tokens", "-fence", "-final"};

	for (size_t i = 0; i < x->n_workloads; i++) {
		size_t n = strlen(x->workloads[i]);

		for (size_t k = 0; k < ARRAY_SIZE(more); k++) {
			if (strncmp(name, x->workloads[i], n) || strcmp(name + n, more[k]))
				continue;
			if (x->checks && !strcmp(x->checks[i], "none"))
				return err__set(err, -EINVAL, "workload `%.60s` has no check",
						name);
			return 0;
		}
	}
	return unknown(&(struct list){"workload", x->workloads, x->n_workloads}, name, strlen(name),
		       err);
}

static int find_status(const char *status, struct error *err)
{
	size_t n = strspn(status, "0123456789");

	if ((n == 3 && !status[n] && *status >= '1' && *status <= '5') || !strcmp(status, "none"))
		return 0;
	return err__set(
		err, -EINVAL,
		"no status `%.60s`; expected a number from 100 to 599, or `none` for no answer",
		status);
}

static int check_index(const struct expect *e, const struct expect_step *step, const char *index,
		       const struct expect_names *x, const char **ret_at, struct error *err)
{
	static const char *const metrics[] = {"attempts", "connections", "syn"};
	const struct list faults = {"fault", x->faults, x->n_faults},
			  resources = {"resource", x->resources, x->n_resources},
			  probes = {"probe", x->probes, x->n_probes},
			  requested = {"endpoint with requests", x->requested, x->n_requested,
				       true},
			  endpoints = {"endpoint", x->endpoints, x->n_endpoints, true},
			  metric = {"metric", metrics, ARRAY_SIZE(metrics)};

	*ret_at = index;
	if (!strcmp(step->key, "status"))
		return find_status(index, err);
	if (step->mark == '#' || !index[strspn(index, "0123456789")])
		return 0; /* a position, which cannot be checked here */
	if (expect__is_about(e, "faults") && !strcmp(step->key, "name"))
		return find(&faults, index, strlen(index), err);
	if (expect__is_about(e, "probes"))
		return find(&probes, index, strlen(index), err);
	if (expect__is_about(e, "checks"))
		return find_check(x, index, err);
	if (!strcmp(step->key, "resource"))
		return find(&resources, index, strlen(index), err);
	if (!strcmp(step->key, "metric@"))
		return find(&metric, index, strcspn(index, "@"), err);
	if (!strcmp(step->key, "endpoint") && x->requested)
		return find(&requested, index, strlen(index), err);
	if (!strcmp(step->key, "side") && x->endpoints)
		return find_each(&endpoints, index, ",", ret_at, err);
	if (!strcmp(step->key, "from>to") && x->endpoints)
		return find_each(&endpoints, index, ">", ret_at, err);
	return 0;
}

/* explore/links/links.h */
#define LINK_USERS "unaffected", "slower", "errors", "hangs", "never came back"

/* Check a value that is a word, if its path has only certain words. */
static int check_word(const struct expect *e, struct error *err)
{
	static const struct {
		const char *path;
		const char *const words[11];
	} known[] = {
		{"checks[name].verdict", {"pass", "fail", "unknown"}},
		{"probes[name].verdict", {"pass", "fail"}},
		{"checks[name].check",
		 {"set", "register", "cas", "counter", "queue", "lock", "token", "fence", "agree"}},
		{"herd.kind",
		 {"none", "cache stampede", "reconnect flood", "connection storm", "retry storm"}},
		{"links[from>to].cut", {LINK_USERS}},
		{"links[from>to].delay", {LINK_USERS}},
		{"links[from>to].reset", {LINK_USERS}},
		{"status", {"complete", "interrupted", "aborted", "failed", "crashed"}},
	};

	for (size_t i = 0; i < ARRAY_SIZE(known); i++) {
		struct list words = {"such value", known[i].words};

		while (words.v[words.n])
			words.n++;
		if (!strcmp(known[i].path, e->schema->path))
			return find(&words, e->word, strlen(e->word), err);
	}
	return 0;
}

int expect__check_names(const struct expect *e, const struct expect_names *x, const char **ret_at,
			struct error *err)
{
	const struct list faults = {"fault", x->faults, x->n_faults};
	struct expect_step steps[EXPECT_STEPS];
	size_t n = expect_schema__steps(e->schema, steps);
	int r = 0;

	*ret_at = e->fault;
	if (e->fault)
		r = find(&faults, e->fault, strlen(e->fault), err);
	for (size_t i = 0; i < n && !r; i++)
		if (e->index[i])
			r = check_index(e, &steps[i], e->index[i], x, ret_at, err);
	if (r || !e->word)
		return r;
	*ret_at = e->word;
	return check_word(e, err);
}
