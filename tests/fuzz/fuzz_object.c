// SPDX-License-Identifier: GPL-2.0-only
/*
 * Fuzzes API objects and pods as JSON. An object is either rejected with a UTF-8 message, or yields
 * an experiment that the child process parses identically and whose pods can be selected. Lines
 * after the first are pods and nodes.
 */
#include "k8s/pods/access.h"
#include "k8s/pods/resolve.h"
#include "fuzz_yaml.h"

#include <errno.h>

static void check_message(const struct error *err)
{
	json_t *j = json_string(err->msg);

	MUST(*err->msg && j);
	json_decref(j);
}

static void check_child(const struct experiment *e)
{
	const struct experiment_mode members = {.scope = EXPERIMENT_AGENT};
	struct experiment *again = fuzz__again(e, &members);

	MUST(!e->has_lab);
	for (size_t i = 0; i < e->n_endpoints; i++) {
		const struct endpoint *ep = &e->endpoints[i];

		MUST(ep->n_selectors == again->endpoints[i].n_selectors);
		for (size_t k = 0; k < ep->n_selectors; k++) {
			MUST(ep->selectors[k].path);
			MUST(ep->selectors[k].kind == SELECTOR_PODS ||
			     ep->selectors[k].kind == SELECTOR_CIDR ||
			     ep->selectors[k].kind == SELECTOR_HOST);
			MUST(!selector__compare(&ep->selectors[k],
						&again->endpoints[i].selectors[k]));
		}
	}
	experiment__free(again);
}

static void check_pods(const struct pods *p, const struct cluster_object *o, const json_t *picked)
{
	struct resolution r = {0}, again = {0};
	struct error err = {0};
	int e = resolve__pods(p, o, "n1", NULL, &r, &err);

	MUST(!e || e == -ENOENT || e == -EINVAL || e == -EPERM);
	if (e)
		MUST(*err.msg);
	else
		MUST(r.n_here <= r.n_all && r.n_all <= pods__count(p));
	/* The selection is fixed from then on. */
	if (!e) {
		MUST(!resolve__pods(p, o, "n1", r.picked, &again, &err));
		MUST(json_equal(again.picked, r.picked) && json_equal(again.members, r.members));
	} else {
		(void)resolve__pods(p, o, "n1", picked, &again, &err);
	}
	resolution__reset(&r);
	resolution__reset(&again);
}

/* Adds each line from @at on as a pod, a node or a namespace; then removes them all. */
static struct pods *read_pods(const uint8_t *at, const uint8_t *end, json_t *grants)
{
	struct pods *p = pods__new();

	MUST(p);
	pods__set_grants(p, grants);
	while (at < end) {
		const uint8_t *nl = memchr(at, '\n', (size_t)(end - at));
		json_t *j;
		int r;

		nl = nl ? nl : end;
		j = json_loadb((const char *)at, (size_t)(nl - at), 0, NULL);
		r = pods__put(p, j);
		MUST(r == 0 || r == 1 || r == -EINVAL);
		if (r >= 0)
			MUST(pods__put(p, j) == 0);
		r = pods__put_node(p, j);
		MUST(r == 0 || r == 1 || r == -EINVAL);
		(void)access__update_grants(grants, j, false);
		if (j && json_object_get(j, "gone"))
			(void)pods__remove(p, j);
		json_decref(j);
		at = nl + 1;
	}
	return p;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const uint8_t *nl = size ? memchr(data, '\n', size) : NULL;
	size_t len = nl ? (size_t)(nl - data) : size;
	json_t *j = json_loadb((const char *)data, len, 0, NULL);
	struct cluster_object o = {0};
	struct error err = {0};
	int r = object__load(j, &o, &err);

	MUST(r == 0 || r == -EINVAL);
	if (r) {
		MUST(!o.e && err.code == r);
		check_message(&err);
	} else {
		json_t *grants = json_object();
		struct pods *p = nl ? read_pods(nl + 1, data + size, grants) : pods__new();

		check_child(o.e);
		check_pods(p, &o, json_object_get(json_object_get(j, "status"), "picked"));
		pods__free(p);
		json_decref(grants);
	}
	cluster_object__reset(&o);
	json_decref(j);
	return 0;
}
