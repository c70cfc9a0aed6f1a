// SPDX-License-Identifier: GPL-2.0-only
/* check_cluster.c: which pods of a cluster an object would choose, by the code of the agents. */
#include "cli/check.h"
#include "cli/cli.h"

#include "k8s/agent/access.h"
#include "k8s/agent/object.h"
#include "k8s/agent/resolve.h"
#include "cli/submit.h"
#include "lib/clock.h"
#include "lib/json.h"

#include <string.h>

#define LIST_WAIT_NS (30 * NS_PER_S)

struct cluster {
	struct pods *pods;
	json_t *grants;
};

struct listing {
	struct cluster *c;
	int (*put)(struct pods *pods, const json_t *obj); /* NULL: they are namespaces */
	bool done;
	char why[256]; /* why the objects cannot be listed; "": no error */
};

static void on_event(void *arg, enum kube_event ev, const json_t *obj, const char *words)
{
	struct listing *l = arg;

	if (ev == KUBE_PUT && l->put)
		l->put(l->c->pods, obj);
	else if (ev == KUBE_PUT)
		access__learn(l->c->grants, obj, false);
	l->done |= ev == KUBE_SYNCED || ev == KUBE_LOST;
	if (ev == KUBE_LOST)
		snprintf(l->why, sizeof(l->why), "%s", words ?: "no contact");
}

/* Read all objects of the API collection @path into l->c. */
static int list(struct kube *k, const char *path, struct listing *l, struct error *err)
{
	const struct kube_watch_spec spec = {.path = path, .event = on_event, .arg = l};
	const int64_t end = clock__now() + LIST_WAIT_NS;
	struct kube_watch *w;
	int r = kube__watch(k, &spec, &w);

	while (!r && !l->done && clock__now() < end)
		kube__wait(k, NULL, 0, end);
	if (!r)
		kube_watch__end(w);
	if (r || !l->done)
		return err__set(err, r ?: -ETIMEDOUT, "%s: %s", path,
				r ? strerror(-r) : "no answer in 30 s");
	return 0;
}

static int read_cluster(struct kube *k, const char *ns, struct cluster *c, struct error *err)
{
	struct listing pods = {.c = c, .put = pods__put}, own = pods,
		       nodes = {.c = c, .put = pods__put_node}, namespaces = {.c = c};
	char path[320];
	int r = list(k, "/api/v1/pods", &pods, err);

	/* A user who may list the pods of one namespace only gets the matches there. */
	snprintf(path, sizeof(path), "/api/v1/namespaces/%s/pods", ns);
	if (!r && *pods.why)
		r = list(k, path, &own, err);
	if (!r && *own.why)
		r = err__set(err, -EACCES, "pods cannot be listed: %s", own.why);
	r = r ?: list(k, "/api/v1/nodes", &nodes, err)
		      ?: list(k, "/api/v1/namespaces", &namespaces, err);
	if (!r && *namespaces.why)
		fprintf(stderr,
			"chaos: namespaces cannot be listed (%s): what other namespaces allow is not known\n",
			namespaces.why);
	pods__set_grants(c->pods, c->grants);
	return r;
}

static json_t *endpoints_json(const struct cluster_object *o, const struct resolution *res)
{
	json_t *list = json_deep_copy(json_object_get(res->members, "endpoints")), *entry;
	size_t i;

	json_array_foreach(list, i, entry) {
		const char *name = json__text(entry, "endpoint", NULL);
		const struct endpoint *ep = experiment__endpoint(o->e, name);
		size_t k = (size_t)json__integer(entry, "selector", 0);
		char rule[512];

		json_object_set_new(
			entry, "rule",
			json_string(selector__describe(&ep->selectors[k], rule, sizeof(rule))));
	}
	return list;
}

static json_t *describe(const char *file, const struct cluster_object *o,
			const struct resolution *res)
{
	json_t *faults = json_array();
	char words[512];

	for (size_t i = 0; i < o->e->n_faults; i++)
		json_array_append_new(
			faults, json_pack("{s:s,s:s}", "fault", o->e->faults[i].name, "what",
					  fault__describe(&o->e->faults[i], words, sizeof(words))));
	return json_pack("{s:s,s:s,s:s,s:s,s:o,s:o,s:s*}", "file", file, "kind", o->kind->kind,
			 "namespace", o->ns, "name", o->name, "endpoints", endpoints_json(o, res),
			 "faults", faults, "left_out", res->left_out);
}

static const char *text(const json_t *o, const char *key)
{
	return json__text(o, key, "");
}

static void print(const json_t *d)
{
	const json_t *entry, *pod, *fault;
	size_t i, k;

	printf("%s: %s %s/%s\nendpoints\n", text(d, "file"), text(d, "kind"), text(d, "namespace"),
	       text(d, "name"));
	json_array_foreach(json_object_get(d, "endpoints"), i, entry) {
		const json_t *pods = json_object_get(entry, "pods");

		printf("  %s: %s: %zu pod%s\n", text(entry, "endpoint"), text(entry, "rule"),
		       json_array_size(pods), json_array_size(pods) == 1 ? "" : "s");
		json_array_foreach(pods, k, pod)
			printf("    %s/%s on %s\n", text(pod, "namespace"), text(pod, "name"),
			       text(pod, "node"));
	}
	printf("faults\n");
	json_array_foreach(json_object_get(d, "faults"), i, fault)
		printf("  %s: %s\n", text(fault, "fault"), text(fault, "what"));
	if (*text(d, "left_out"))
		printf("left out\n  %s\n", text(d, "left_out"));
	printf("Nothing was touched.\n");
}

int check_cluster__file(const char *file, const struct cluster_check *how, json_t *out)
{
	struct cluster c = {.pods = pods__new(), .grants = json_object()};
	struct kube_config config = {0};
	struct submission s = {0};
	struct resolution res = {0};
	struct kube *k = NULL;
	struct error err = {0};
	json_t *d;
	int r = kube_config__load(how->kubeconfig, how->context, &config, &err);

	r = r ?: submission__load(file, how->ns, config.ns, &s, &err)
		      ?: kube__open(&config, &k, &err)
		      ?: read_cluster(k, s.ns, &c, &err)
		      ?: resolve__pods(c.pods, &s.seen, "", NULL, &res, &err);
	if (!r) {
		d = describe(file, &s.seen, &res);
		if (!how->json)
			print(d);
		else
			json_array_append(out, d);
		json_decref(d);
	}
	resolution__reset(&res);
	kube__close(k);
	submission__reset(&s);
	kube_config__reset(&config);
	pods__free(c.pods);
	json_decref(c.grants);
	return r ? cli__fail(EXIT_USAGE, &err) : 0;
}
