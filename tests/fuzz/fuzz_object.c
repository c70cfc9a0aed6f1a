// SPDX-License-Identifier: GPL-2.0-only
/*
 * Fuzzes API objects and pods as JSON. An object is either rejected with a UTF-8 message, or yields
 * an experiment that the child process parses identically and whose pods can be selected. Lines
 * after the first are pods and nodes. The input is also tried as a cron expression, and as the
 * output of a command in a pod.
 */
#include "k8s/agent/schedule/cron.h"
#include "k8s/client/json.h"
#include "k8s/pods/access.h"
#include "k8s/pods/resolve.h"
#include "k8s/resource/api_probe.h"
#include "fuzz_budget.h"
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
	const struct experiment_mode members = {.scope = EXPERIMENT_CLUSTER};
	struct experiment *again = fuzz__reparse(e, &members);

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
		MUST(r.n_local <= r.n_all && r.n_all <= pods__count(p));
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

/* The server sends valid objects, of which a tenant writes only the spec and parts of the metadata. */
static json_t *load(const uint8_t *text, size_t len)
{
	json_t *j = kube_json__load((const char *)text, len), *rest = json_copy(j);
	const size_t n_meta = json_object_size(json_object_get(j, "metadata"));

	json_object_del(rest, "spec");
	json_object_del(rest, "metadata");
	if (len > 65536 &&
	    (!n_meta || n_meta > 32 || json_dumpb(rest, NULL, 0, JSON_COMPACT) > 65536))
		fuzz_is_exempt = 1;
	json_decref(rest);
	return j;
}

/* Adds each line from @at on as a pod, a node or a namespace; then removes them all. */
static struct pods *read_pods(const uint8_t *at, const uint8_t *end, json_t *grants)
{
	struct pods *p = pods__new();

	MUST(p);
	pods__set_grants(p, grants);
	/* The budget is for one object, and each pod is another. */
	for (size_t n = 0; at < end && n < 64; n++) {
		const uint8_t *nl = memchr(at, '\n', (size_t)(end - at));
		json_t *j;
		int r;

		nl = nl ? nl : end;
		j = load(at, (size_t)(nl - at));
		r = pods__put(p, j);
		MUST(r == 0 || r == 1 || r == -EINVAL || r == -E2BIG);
		/* A pod that is rejected still removes its previous version, but only once. */
		if (r >= 0)
			MUST(pods__put(p, j) <= 0);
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

static void try_others(const uint8_t *data, size_t size)
{
	char *text = fuzz__string(data, size);
	struct error err = {0};
	struct text output = {0};
	struct cron c;

	if (!cron__parse(text, &c, &err))
		(void)cron__next(&c, 1800000000);
	MUST(api_probe__exec_result((const char *)data, size, &output) <= 255);
	cleanup_text(&output);
	free(text);
}

static void try_object(const uint8_t *data, size_t size)
{
	const uint8_t *nl = size ? memchr(data, '\n', size) : NULL;
	size_t len = nl ? (size_t)(nl - data) : size;
	json_t *j = load(data, len);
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
	try_others(data, size);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	/* etcd accepts 1.5 MiB. The costliest input known, 2,048 endpoints, took 8.4 MiB and 5.6 s. */
	static const struct fuzz_budget budget = {
		.input_max = 1536 << 10, .heap_mib = 16, .cpu_ms = 8000};

	return fuzz__within(&budget, try_object, data, size);
}
