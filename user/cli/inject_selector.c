// SPDX-License-Identifier: GPL-2.0-only
/* inject_selector.c: translates the short selectors of a command line into those of the file. */
#include "cli/inject.h"
#include "spec/experiment/experiment.h"
#include "lib/cleanup.h"

#include <string.h>

static json_t *labels_json(const struct selector_query *t)
{
	json_t *o = json_object();

	for (size_t i = 0; i < t->n_labels; i++) {
		_cleanup_free_ char *key = xstrdup(t->labels[i]);
		char *value = strchr(key, '=');

		*value++ = '\0';
		json_object_set_new(o, key, json_string(value));
	}
	return o;
}

/* Fields that are NULL are omitted. */
static json_t *kind_json(const struct selector *s)
{
	const struct selector_query *t = s->query;

	switch (s->kind) {
	case SELECTOR_PROCESS:
		return json_pack("{s:{s:o*,s:s*,s:s*,s:s*,s:s*,s:o*}}", "process", "pid",
				 t->pid ? json_integer(t->pid) : NULL, "comm", t->comm, "exe",
				 t->exe, "args", t->args, "user", t->user, "tree",
				 t->tree ? json_true() : NULL);
	case SELECTOR_CGROUP:
		return json_pack("{s:{s:s*,s:o*}}", "cgroup", "path", t->name, "subtree",
				 t->exact ? json_false() : NULL);
	case SELECTOR_CONTAINER:
		return json_pack("{s:{s:s*,s:s*,s:s*}}", "container",
				 t->by_id			 ? "id"
				 : selector_query__is_compose(t) ? "compose"
								 : "name",
				 t->name, "pod", t->pod, "namespace", t->pod_namespace);
	case SELECTOR_PODS:
		return json_pack("{s:{s:s*,s:s*,s:s*,s:o*}}", "pods", "namespace", t->pod_namespace,
				 "name", t->name, "node", t->node, "labels",
				 t->n_labels ? labels_json(t) : NULL);
	case SELECTOR_UNIT:
		return json_pack("{s:s}", "unit", s->value);
	case SELECTOR_CIDR:
		return json_pack("{s:s}", "cidr", s->value);
	case SELECTOR_HOST:
		return json_pack("{s:s}", "host", s->value);
	case SELECTOR_INTERFACE:
		return json_pack("{s:s,s:s*}", "interface", s->value, "netns", s->netns);
	case SELECTOR_NODE:
	case SELECTOR_NETNS:
		break;
	}
	return json_pack("{s:s}", "netns", s->value);
}

static json_t *selector_json(const struct selector *s)
{
	json_auto_t *ports = json_array();
	json_t *o = kind_json(s);
	char text[16];

	for (size_t i = 0; i < s->ports.n; i++)
		json_array_append_new(ports,
				      json_sprintf("%u-%u", s->ports.v[i].lo, s->ports.v[i].hi));
	if (s->ports.n)
		json_object_set(o, "ports", ports);
	if (s->proto)
		json_object_set_new(o, "proto",
				    json_string(proto__format(s->proto, text, sizeof(text))));
	return o;
}

static int short_json(const char *text, const char *flag, json_t **ret, struct error *err)
{
	json_auto_t *utf8 = json_string(text);
	struct selector s = {0};
	int r = selector__parse_short(text, &s, err);

	if (r && !strpbrk(text, ":/") && strlen(text) < 64) {
		char path[80];

		snprintf(path, sizeof(path), "/run/netns/%s", text);
		if (!access(path, F_OK))
			return err__set(err, r, "%s: `%s` has no kind; did you mean `netns:%s`?",
					flag, text, text);
	}
	if (r)
		return err__prefix(err, "%s", flag);
	if (utf8)
		*ret = selector_json(&s);
	selector__reset(&s);
	return utf8 ? 0 : err__set(err, -EINVAL, "%s takes UTF-8 text", flag);
}

int inject__excludes_json(const struct inject_selector *selector, json_t *list, struct error *err)
{
	for (size_t i = 0; i < selector->n_excludes; i++) {
		json_t *o = NULL;
		int r = short_json(selector->excludes[i], "--not", &o, err);

		if (r)
			return r;
		for (size_t k = 0; k < i; k++) {
			if (!json_equal(json_array_get(list, k), o))
				continue;
			json_decref(o);
			return err__set(err, -EINVAL, "--not %.64s is given twice",
					selector->excludes[i]);
		}
		json_array_append_new(list, o);
	}
	return 0;
}

int inject_selector__json(const struct inject_selector *selector, const char *flag, json_t **ret,
			  struct error *err)
{
	json_auto_t *o = NULL, *list = json_array();
	int r = short_json(selector->text, flag, &o, err);

	if (r)
		return r;
	r = inject__excludes_json(selector, list, err);
	if (r)
		return r;
	if (selector->n_excludes)
		json_object_set(o, "not", list);
	*ret = json_incref(o);
	return 0;
}
