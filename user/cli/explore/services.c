// SPDX-License-Identifier: GPL-2.0-only
/* services.c: builds a fault-free experiment for services that are already running. */
#include "cli/explore/cmd_explore.h"
#include "cli/inject/experiment.h"

#include "inject/discover/discover.h"
#include "inject/selection/selection.h"
#include "lib/cleanup.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#define SERVICE_LABEL "com.docker.compose.service="
#define PROJECT_LABEL "com.docker.compose.project="
enum { NAME_MAX_LENGTH = 40 };

/* Name an endpoint after the last component of @text; append a number if that name is taken. */
static void name_for(const json_t *endpoints, const char *text, char ret[NAME_MAX_LENGTH + 8])
{
	const char *from = text, *slash;
	char base[NAME_MAX_LENGTH + 1];
	size_t n = 0;

	while (isalpha((unsigned char)*from))
		from++;
	/* An address such as fd00::1 has no selector type before its colon, so use all of it. */
	from = *from == ':' ? from + 1 : text;
	slash = strrchr(from, '/');
	for (from = slash && slash[1] ? slash + 1 : from;
	     *from && *from != '#' && n < NAME_MAX_LENGTH; from++)
		/* A name must start with a letter or a digit. */
		if (n || isalnum((unsigned char)*from))
			base[n++] = isalnum((unsigned char)*from) ? *from : '-';
	base[n] = '\0';
	snprintf(ret, NAME_MAX_LENGTH + 8, "%s", n ? base : "service");
	for (int i = 2; json_object_get(endpoints, ret); i++)
		snprintf(ret, NAME_MAX_LENGTH + 8, "%s-%d", n ? base : "service", i);
}

static const char *label(const struct discover_container *c, const char *key)
{
	for (size_t i = 0; i < c->n_labels; i++)
		if (!strncmp(c->labels[i], key, strlen(key)))
			return c->labels[i] + strlen(key);
	return NULL;
}

/* Return a selector for the container, or for its Compose service. NULL if @c has no name. */
static json_t *service_of(const struct discover_container *c, const char **ret_name)
{
	const char *service = label(c, SERVICE_LABEL), *project = label(c, PROJECT_LABEL);

	*ret_name = service ?: c->name;
	if (service && project)
		return json_pack("{s:{s:o}}", "container", "compose",
				 json_sprintf("%s/%s", project, service));
	return c->name ? json_pack("{s:{s:s}}", "container", "name", c->name) : NULL;
}

static bool has_several_containers(const struct snapshot *s, const struct discover_match *m)
{
	const struct discover_container *first = NULL;

	for (size_t i = 0; i < m->n_cgroups; i++) {
		const struct discover_container *c =
			DISCOVER_AT(s->containers, s->cgroups[m->cgroups[i]].container);

		if (first && c && !c->infra && c != first)
			return true;
		if (!first && c && !c->infra)
			first = c;
	}
	return false;
}

/* Add the containers in @m: one endpoint for each service. */
static void add_containers(json_t *endpoints, const struct snapshot *s,
			   const struct discover_match *m)
{
	json_auto_t *found = json_array();
	char name[NAME_MAX_LENGTH + 8];
	size_t i;
	json_t *x;

	for (i = 0; i < m->n_cgroups; i++) {
		const struct discover_container *c =
			DISCOVER_AT(s->containers, s->cgroups[m->cgroups[i]].container);
		const char *text = NULL;
		bool known = false;
		size_t k;

		x = c && !c->infra ? service_of(c, &text) : NULL;
		for (k = 0; k < json_array_size(found) && x; k++)
			known |= json_equal(json_array_get(found, k), x);
		if (!x)
			continue;
		if (!known) {
			json_array_append(found, x);
			name_for(endpoints, text, name);
			json_object_set(endpoints, name, x);
		}
		json_decref(x);
	}
}

/* Returns the process whose PID is in the selector @text, as in `tree:4711`, or NULL. */
static const struct discover_process *
process_named_by(const struct snapshot *s, const struct discover_match *m, const char *text)
{
	int pid;

	if (sscanf(text, "pid:%d", &pid) != 1 && sscanf(text, "tree:%d", &pid) != 1)
		return NULL;
	for (size_t i = 0; i < m->n_processes; i++)
		if (s->processes[m->processes[i]].pid == pid)
			return &s->processes[m->processes[i]];
	return NULL;
}

static bool selects_processes(const struct selector_query *t)
{
	return t->kind == SELECTOR_PROCESS || t->kind == SELECTOR_CGROUP ||
	       t->kind == SELECTOR_UNIT;
}

/* The network namespace of --from, and the service that it belongs to. */
struct users_netns {
	uint32_t netns; /* DISCOVER_NONE if there is not exactly one, or it is the host's */
	char service[NAME_MAX_LENGTH + 8];
};

static struct users_netns find_users(const struct snapshot *s, const char *from)
{
	_cleanup_(discover_match__reset) struct discover_match m = {0};
	_cleanup_(selector_query__reset) struct selector_query t = {0};
	struct error ignored = {0};

	if (!from || selector_query__parse(from, &t, &ignored) || t.kind == SELECTOR_CIDR ||
	    t.kind == SELECTOR_INTERFACE || discover__match(s, &t, &m, &ignored) ||
	    m.n_netns != 1 || s->netns[m.netns[0]].self || s->netns[m.netns[0]].host)
		return (struct users_netns){DISCOVER_NONE};
	return (struct users_netns){m.netns[0]};
}

/* Notes the endpoint of the container of @m that runs in the users' namespace, if there is one. */
static void find_users_container(json_t *endpoints, const struct snapshot *s,
				 const struct discover_match *m, struct users_netns *users)
{
	for (size_t i = 0; i < m->n_processes && users->netns != DISCOVER_NONE; i++) {
		const struct discover_process *p = &s->processes[m->processes[i]];
		const struct discover_container *c = process__container(s, p);
		const char *name;
		json_auto_t *own = c && p->netns == users->netns ? service_of(c, &name) : NULL;
		json_t *x;

		json_object_foreach(endpoints, name, x)
			if (json_equal(x, own) && strcmp(name, EXPLORE_USER) != 0)
				snprintf(users->service, sizeof(users->service), "%s", name);
	}
}

static int add_selector(json_t *endpoints, const struct snapshot *s, const char *text,
			struct users_netns *users, struct error *err)
{
	const struct inject_selector selector = {.text = text};
	_cleanup_(discover_match__reset) struct discover_match m = {0};
	_cleanup_(selector_query__reset) struct selector_query t = {0};
	char name[NAME_MAX_LENGTH + 8];
	struct error why = {0};
	json_auto_t *o = NULL;
	int r = inject_selector__json(&selector, "SELECTOR", &o, err);

	if (r)
		return r;
	/* Addresses and devices are not checked here: the run does that. */
	if (!selector_query__parse(text, &t, &why) && t.kind != SELECTOR_CIDR &&
	    t.kind != SELECTOR_INTERFACE)
		r = discover__match(s, &t, &m, err);
	if (r)
		return r;
	if (t.kind == SELECTOR_CONTAINER && has_several_containers(s, &m)) {
		add_containers(endpoints, s, &m);
		find_users_container(endpoints, s, &m, users);
	} else {
		const struct discover_process *p = process_named_by(s, &m, text);
		_cleanup_free_ char *program = p ? xasprintf("comm:%s", p->comm) : NULL;

		name_for(endpoints, program ?: text, name);
		json_object_set(endpoints, name, o);
		if (!selects_processes(&t) && m.n_netns == 1 && m.netns[0] == users->netns)
			memcpy(users->service, name, sizeof(name));
	}
	return 0;
}

/* Clients run in a network namespace, so selected processes are replaced by their namespace. */
static int users_endpoint(const struct snapshot *s, const char *text, json_t **ret, bool *ret_host,
			  struct error *err)
{
	const struct inject_selector from = {.text = text};
	_cleanup_(discover_match__reset) struct discover_match m = {0};
	_cleanup_(selector_query__reset) struct selector_query t = {0};
	const struct discover_netns *netns;
	struct error why = {0};
	int r;

	if (selector_query__parse(text, &t, &why) || !selects_processes(&t))
		return inject_selector__json(&from, "--from", ret, err);
	r = discover__match(s, &t, &m, err);
	if (r)
		return r;
	if (m.n_netns != 1 || !m.n_processes)
		return err__set(
			err, -EINVAL,
			"--from: `%.64s` is in %zu network namespaces; expected one, as with `netns:PID`",
			text, m.n_netns);
	netns = &s->netns[m.netns[0]];
	*ret_host = netns->self || netns->host;
	*ret = json_pack("{s:o}", "netns",
			 json_sprintf("/proc/%d/ns/net", s->processes[m.processes[0]].pid));
	return 0;
}

/*
 * Traffic is counted by namespace, so the calls of a service cannot be told from the requests of
 * users in its namespace. That does not matter if they request only this service: then they run in
 * its endpoint. Returns the endpoint of the users.
 */
static const char *add_users_endpoint(json_t *endpoints, const char *service, const char *url)
{
	if (!*service)
		return EXPLORE_USER;
	if (endpoint__is_named_in(service, url) || endpoint__is_named_in("localhost", url) ||
	    strstr(url, "://127.") || strstr(url, "://[::1]")) {
		json_object_del(endpoints, EXPLORE_USER);
		return service;
	}
	fprintf(stderr,
		"chaos: --from is also the service `%s`, whose calls count as those of users and are not tested; to test them, use another --from, or a --url with localhost\n",
		service);
	return EXPLORE_USER;
}

int explore_services__experiment(const struct explore_services *x, uint64_t seed,
				 struct experiment **ret, struct error *err)
{
	/* The report also relies on the name EXPLORE_USER for the users' endpoint. */
	json_auto_t *endpoints = json_object(), *doc = NULL;
	_cleanup_(snapshot__reset) struct snapshot s = {0};
	bool allow_host = !x->from;
	_cleanup_free_ char *text = NULL;
	struct users_netns users;
	json_t *user = NULL;
	int r = snapshot__take("", &s, err);

	if (r)
		return r;
	if (x->from) {
		r = users_endpoint(&s, x->from, &user, &allow_host, err);
		if (r)
			return r;
	} else {
		user = json_pack("{s:s}", "netns", "/proc/self/ns/net");
	}
	json_object_set_new(endpoints, EXPLORE_USER, user);
	users = find_users(&s, x->from);
	for (size_t i = 0; i < x->n_selectors; i++) {
		r = add_selector(endpoints, &s, x->selectors[i], &users, err);
		if (r)
			return r;
	}
	doc = json_pack("{s:s,s:s,s:{s:s},s:{s:s,s:b,s:O,s:{s:[{s:s,s:s,s:s,s:s,s:i,s:s}]}}}",
			"apiVersion", "netchaos.dev/v1alpha1", "kind", "Experiment", "metadata",
			"name", "links", "spec", "duration", "4s", "allowHost", allow_host,
			"endpoints", endpoints, "observe", "workloads", "name", "visit", "system",
			"http", "url", x->url, "endpoints",
			add_users_endpoint(endpoints, users.service, x->url), "clients", 10, "rate",
			"10/s");
	text = inject__serialize(doc);
	return experiment__parse("links", text, strlen(text), seed, ret, err);
}
