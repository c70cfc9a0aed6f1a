// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/pods/resolve_errors.h"

#include "lib/cleanup.h"
#include "lib/str/suggest.h"
#include "lib/text.h"

#include <string.h>

const char *resolve__path(const struct endpoint *ep, const struct selector *s)
{
	return s->path && *s->path ? s->path : ep->name;
}

/* --- instance names --------------------------------------------------------------------------- */

const char *resolve__only_namespace(const struct selector_query *t, size_t *ret_len)
{
	const char *ns = t->pod_namespace;

	if (!ns && t->n_namespaces == 1)
		ns = t->namespaces[0];
	if (ns) {
		*ret_len = strlen(ns);
		return ns;
	}
	for (size_t i = 0; i < t->n_pods; i++) {
		size_t len = strcspn(t->pods[i], "/");

		if (ns && (len != *ret_len || strncmp(ns, t->pods[i], len) != 0))
			return NULL;
		ns = t->pods[i];
		*ret_len = len;
	}
	return ns;
}

static bool names_one_pod(const struct selector_query *t)
{
	size_t len;

	return t->n_pods == 1 || (t->name && resolve__only_namespace(t, &len));
}

static bool has_one_namespace(const struct endpoint *ep)
{
	const char *first = NULL;
	size_t first_len = 0;

	for (size_t i = 0; i < ep->n_selectors; i++) {
		size_t len = 0;
		const char *ns;

		if (ep->selectors[i].kind != SELECTOR_PODS)
			continue;
		ns = resolve__only_namespace(ep->selectors[i].query, &len);
		if (!ns || (first && (len != first_len || strncmp(ns, first, len) != 0)))
			return false;
		first = ns;
		first_len = len;
	}
	return true;
}

char *resolve__instance_name(const struct endpoint *ep, const char *ns, const char *name)
{
	if (ep->n_selectors == 1 && names_one_pod(ep->selectors[0].query))
		return xstrdup(ep->name);
	if (has_one_namespace(ep))
		return xasprintf("%s/%s", ep->name, name);
	return xasprintf("%s/%s.%s", ep->name, ns, name);
}

/* --- nothing matches -------------------------------------------------------------------------- */

/* List the known names if there are at most this many. */
#define LISTED_MAX 8

void resolve__suggest(struct text *w, const char *word, const char *const *known, size_t n)
{
	const char *suggestion = suggest__closest(word, known, n);

	if (suggestion) {
		text__add(w, "; did you mean `%s`?", suggestion);
		return;
	}
	for (size_t i = 0; n <= LISTED_MAX && i < n; i++)
		text__add(w, "%s%s", i ? ", " : "; expected ", known[i]);
}

/* Compare with at most this many names to find the nearest one. */
#define KNOWN_MAX 1000

size_t resolve__add_candidate(const char **known, size_t n, size_t max, const char *name)
{
	for (size_t i = 0; i < n; i++)
		if (known[i] == name) /* pooled strings are equal if their pointers are */
			return n;
	if (n < max)
		known[n++] = name;
	return n;
}

/* If no pod has @word in the member at @offset of struct pod_info, add "no pod is WHERE `WORD`". */
static bool explain_attribute(struct text *w, const struct access *a, const char *where,
			      size_t offset, const char *word)
{
	const char *known[KNOWN_MAX];
	const struct pod *pod;
	size_t n = 0;

	for (size_t i = 0; (pod = access__next(a, &i)) != NULL; i++) {
		struct pod_info f = pod__info(a->pods, pod);
		const char *value = *(const char **)((char *)&f + offset);

		if (!strcmp(value, word))
			return false;
		access__charge(a, n / 8);
		if (*value)
			n = resolve__add_candidate(known, n, KNOWN_MAX, value);
	}
	text__add(w, "no pod is %s `%s`", where, word);
	if (access__charge(a, n * 8 * strlen(word)))
		resolve__suggest(w, word, known, n);
	return true;
}

static bool explain_namespace(struct text *w, const struct access *a, const char *ns)
{
	return explain_attribute(w, a, "in namespace", offsetof(struct pod_info, ns), ns);
}

static bool explain_namespaces(struct text *w, const struct access *a,
			       const struct selector_query *t)
{
	if (t->pod_namespace)
		return explain_namespace(w, a, t->pod_namespace);
	/* With several namespaces, keep the last message if none has pods. */
	for (size_t i = 0; i < t->n_namespaces; i++) {
		w->n = 0;
		if (!explain_namespace(w, a, t->namespaces[i]))
			return false;
	}
	return t->n_namespaces;
}

static bool explain_nodes(struct text *w, const struct access *a, const struct selector_query *t)
{
	const char *name = t->node ? t->node : t->n_nodes == 1 ? t->nodes[0] : NULL;

	return name && explain_attribute(w, a, "on node", offsetof(struct pod_info, node), name);
}

static struct selector_query namespaces_only(const struct selector_query *t)
{
	return (struct selector_query){.kind = SELECTOR_PODS,
				       .pod_namespace = t->pod_namespace,
				       .namespaces = t->namespaces,
				       .n_namespaces = t->n_namespaces};
}

static bool explain_name(struct text *w, const struct access *a, const struct selector_query *t)
{
	const char *slash = t->n_pods == 1 ? strchr(t->pods[0], '/') : NULL;
	const char *name = t->name ? t->name : slash ? slash + 1 : NULL;
	struct selector_query all = namespaces_only(t);
	const char *known[KNOWN_MAX];
	const struct pod *pod;
	size_t n = 0;

	if (!name)
		return false;
	for (size_t i = 0; (pod = access__next(a, &i)) != NULL && n < KNOWN_MAX; i++) {
		struct pod_info f = pod__info(a->pods, pod);

		if (!pod__matches(a->pods, pod, &all) ||
		    (slash && strncmp(f.ns, t->pods[0], (size_t)(slash - t->pods[0])) != 0))
			continue;
		if (!strcmp(f.name, name)) {
			text__add(
				w, "pod `%s/%s` is %s and has %s", f.ns, f.name,
				pod_phase_names[f.phase],
				f.n_ips ? "an address, but another condition of the selector does not match"
					: "no address");
			return true;
		}
		known[n++] = f.name;
	}
	text__add(w, "no pod is named `%s`", name);
	resolve__suggest(w, name, known, n);
	return true;
}

/* List some values of label @key among the pods of @all. */
static void list_label_values(struct text *w, const struct access *a,
			      const struct selector_query *all, const char *key, size_t len)
{
	const char *seen[8];
	const struct pod *pod;
	size_t n = 0;

	for (size_t i = 0; (pod = access__next(a, &i)) != NULL && n < ARRAY_SIZE(seen); i++) {
		const char *label;

		if (!pod__matches(a->pods, pod, all))
			continue;
		for (size_t k = 0; (label = pod__label(a->pods, pod, k)) != NULL; k++) {
			if (!strncmp(label, key, len) && label[len] == '=')
				n = resolve__add_candidate(seen, n, ARRAY_SIZE(seen), label);
		}
	}
	if (!n)
		text__add(w, "; none has a label `%.*s`", (int)len, key);
	else
		text__add(w, "; there, `%.*s` is ", (int)len, key);
	for (size_t i = 0; i < n; i++)
		text__add(w, "%s%s", i ? ", " : "", seen[i] + len + 1);
	if (n == ARRAY_SIZE(seen))
		text__add(w, " ...");
}

/* Report the first label of @t that no pod in its namespaces has. */
static bool explain_label(struct text *w, const struct access *a, const struct selector_query *t)
{
	struct selector_query all = namespaces_only(t);

	for (size_t i = 0; i < t->n_labels; i++) {
		struct selector_query one = all;
		const struct pod *pod;
		size_t n = 0, matched = 0;

		one.labels = &t->labels[i];
		one.n_labels = 1;
		for (size_t k = 0; (pod = access__next(a, &k)) != NULL; k++) {
			n += pod__matches(a->pods, pod, &all);
			matched += pod__matches(a->pods, pod, &one);
		}
		if (matched)
			continue;
		text__add(w, "of %zu pods in its namespaces none has %s", n, t->labels[i]);
		list_label_values(w, a, &all, t->labels[i], strcspn(t->labels[i], "="));
		return true;
	}
	return false;
}

static void explain_combination(struct text *w, const struct access *a,
				const struct selector_query *t)
{
	const struct pod *pod;
	size_t n = 0, not_alive = 0;

	for (size_t i = 0; (pod = access__next(a, &i)) != NULL; i++) {
		bool matches = pod__matches(a->pods, pod, t);

		n += matches;
		not_alive += matches && !pod__is_alive(pod);
	}
	if (not_alive)
		text__add(w, "%zu match, but none of them has an address and still runs", n);
	else if (n)
		text__add(w, "`not` excludes all matching pods (%zu)", n);
	else
		text__add(w, "no pod meets all of its conditions");
}

int resolve__explain_no_match(const struct access *a, const struct endpoint *ep,
			      const struct selector *s, struct error *err)
{
	char what[256], buf[600];
	struct text w = text__in(buf, sizeof(buf));

	selector_query__describe(s->query, what, sizeof(what));
	if (!explain_namespaces(&w, a, s->query) && !explain_nodes(&w, a, s->query) &&
	    !explain_name(&w, a, s->query) && !explain_label(&w, a, s->query)) {
		w.n = 0;
		explain_combination(&w, a, s->query);
	}
	return err__set(err, -ENOENT, "%s: nothing matches %s: %s", resolve__path(ep, s), what,
			buf);
}
