// SPDX-License-Identifier: GPL-2.0-only
#include "spec/experiment/experiment.h"
#include "spec/experiment/schedule.h"
#include "spec/experiment/steps.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "systems/promql.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/socket.h>

const char *const retry_policies[RETRY_POLICIES + 1] = {
	[RETRY_NONE] = "none",
	[RETRY_IMMEDIATE] = "immediate",
	[RETRY_FIXED] = "fixed",
	[RETRY_EXPONENTIAL] = "exponential",
	[RETRY_FULL_JITTER] = "full-jitter",
};

const struct endpoint *experiment__endpoint(const struct experiment *e, const char *name)
{
	for (size_t i = 0; i < e->n_endpoints; i++)
		if (e->endpoints[i].name && !strcmp(e->endpoints[i].name, name))
			return &e->endpoints[i];
	return NULL;
}

const struct custom_system *experiment__system(const struct experiment *e, const char *name)
{
	for (size_t i = 0; name && i < e->n_systems; i++)
		if (e->systems[i].name && !strcmp(e->systems[i].name, name))
			return &e->systems[i];
	return NULL;
}

/* Returns whether the key `host` of YAML or JSON is just before @p. */
static bool follows_host_key(const char *text, const char *p)
{
	const size_t n = strlen("host");
	bool colon = false;

	while (p > text && strchr(" \"':", p[-1]))
		colon |= *--p == ':';
	return colon && (size_t)(p - text) >= n && !strncmp(p - n, "host", n);
}

bool endpoint__is_named_in(const char *name, const char *text)
{
	const size_t n = strlen(name);

	for (const char *p = text; n && (p = strstr(p, name)); p++) {
		if (p - text < 2)
			continue;
		if (!strncmp(p - 2, "${", 2) && !strncmp(p + n, ".ip", 3))
			return true;
		if ((!strncmp(p - 2, "//", 2) || p[-1] == '@') && strchr(":/?\"' \n", p[n]))
			return true;
		if (follows_host_key(text, p) && strchr(",}\"' \n", p[n]))
			return true;
	}
	return false;
}

bool names__contain(char *const *v, size_t n, const char *name)
{
	for (size_t i = 0; i < n; i++)
		if (!strcmp(v[i], name))
			return true;
	return false;
}

bool endpoint__is_address(const struct endpoint *ep)
{
	return ep->n_selectors == 1 && selector__is_address(ep->selectors);
}

bool experiment__is_here(const struct experiment *e, const struct selector *s)
{
	const char *machine = selector__machine(s);

	return !e->has_ssh || !machine || (e->machine && !strcmp(machine, e->machine));
}

bool experiment__is_self_contained(const struct experiment *e)
{
	for (const struct endpoint *ep = e->endpoints; ep < e->endpoints + e->n_endpoints; ep++)
		for (size_t i = 0; i < ep->n_selectors; i++)
			if (ep->selectors[i].query && ep->selectors[i].kind != SELECTOR_CIDR)
				return false;
	return e->has_lab;
}

bool experiment__is_local(const struct experiment *e)
{
	return !e->machine || !strcmp(e->machine, MACHINE_LOCAL);
}

/* True if the probes or clients of these endpoints, or of none, include some on @machine. */
static bool runs_on(const struct experiment *e, char *const *endpoints, size_t n,
		    const char *machine)
{
	const bool local = !strcmp(machine, MACHINE_LOCAL);

	for (size_t i = 0; i < n; i++) {
		const struct endpoint *ep = experiment__endpoint(e, endpoints[i]);

		if (local && (!ep->n_selectors || endpoint__is_address(ep)))
			return true;
		for (size_t k = 0; k < ep->n_selectors; k++)
			if (!strcmp(selector__machine(&ep->selectors[k]) ?: "", machine))
				return true;
	}
	return local && !n;
}

bool experiment__observes_here(const struct experiment *e, char *const *endpoints, size_t n)
{
	return !e->machine || runs_on(e, endpoints, n, e->machine);
}

static bool observes_locally(const struct experiment *e)
{
	bool any = false;

	for (size_t i = 0; i < e->n_roles; i++)
		any |= runs_on(e, e->roles[i].endpoints, e->roles[i].n_endpoints, MACHINE_LOCAL);
	for (size_t i = 0; i < e->n_probes; i++)
		any |= runs_on(e, e->probes[i].endpoints, e->probes[i].n_endpoints, MACHINE_LOCAL);
	for (const struct workload *w = e->workloads; w < e->workloads + e->n_workloads; w++)
		any |= runs_on(e, w->endpoints, w->n_endpoints, MACHINE_LOCAL);
	for (const struct fault *f = e->faults; f < e->faults + e->n_faults; f++)
		any |= f->command.line && runs_on(e, f->to.names, f->to.n, MACHINE_LOCAL);
	return any;
}

static bool is_partly_here(const struct experiment *e, size_t endpoint)
{
	bool any = endpoint == EDGE_ANY;

	for (size_t i = 0; !any && i < e->endpoints[endpoint].n_selectors; i++)
		any = experiment__is_here(e, &e->endpoints[endpoint].selectors[i]);
	return any;
}

static bool fault_needs_address(const struct experiment *e, size_t fault, size_t endpoint)
{
	const struct endpoint_set *except = &e->faults[fault].except;
	struct edges edges = {0};
	bool any = schedule__edges(e, fault, &edges) != 0;

	for (size_t i = 0; !any && i < except->n; i++)
		any = !strcmp(except->names[i], e->endpoints[endpoint].name);
	for (size_t i = 0; !any && i < edges.n; i++)
		any = (edges.v[i].from == endpoint && is_partly_here(e, edges.v[i].to)) ||
		      (edges.v[i].to == endpoint && is_partly_here(e, edges.v[i].from));
	free(edges.v);
	return any;
}

bool experiment__needs_address(const struct experiment *e, size_t endpoint)
{
	const char *name = e->endpoints[endpoint].name;

	if (experiment__is_local(e) || endpoint__is_named_in(name, e->resolved))
		return true;
	for (size_t i = 0; i < e->n_faults; i++)
		if (fault_needs_address(e, i, endpoint))
			return true;
	for (const struct workload *w = e->workloads; w < e->workloads + e->n_workloads; w++)
		if (runs_on(e, w->endpoints, w->n_endpoints, e->machine) &&
		    (!strcmp(w->target ?: "", name) || !strcmp(w->resource ?: w->read_from ?: "", name)))
			return true;
	return false;
}

const char **experiment__machines(const struct experiment *e, size_t *ret_n)
{
	bool local = observes_locally(e);
	const char **v = NULL;
	size_t n = 0;

	for (size_t i = 0; i < e->n_endpoints; i++)
		for (size_t k = 0; k < e->endpoints[i].n_selectors; k++) {
			const struct selector *s = &e->endpoints[i].selectors[k];
			size_t known = 0;

			local |= !s->ssh && selector__machine(s);
			while (s->ssh && known < n && strcmp(v[known], s->ssh) != 0)
				known++;
			if (s->ssh && known == n)
				*ARRAY_ADD(v, n) = s->ssh;
		}
	if (local)
		*ARRAY_ADD(v, n) = MACHINE_LOCAL;
	*ret_n = n;
	return v;
}

int64_t experiment__unresponsive_ns(const struct experiment *e)
{
	int64_t ns = SETTLE_UNRESPONSIVE_NS;

	for (const struct fault *f = e->faults; f < e->faults + e->n_faults; f++)
		ns = MAX(ns, f->for_ns < 0 ? e->duration_ns - f->at_ns : f->for_ns);
	return MIN(ns, SETTLE_MAX_NS);
}

int64_t probe_spec__settle_ns(const struct experiment *e, const struct probe_spec *w)
{
	return e->settle_ns + w->health.within_ns + SETTLE_MAX_NS + w->config.timeout_ns +
	       (promql__query(&w->health.exchange) ? PROMQL_SCRAPE_MAX_NS : 0);
}

char **experiment__secret(const struct experiment *e, size_t i, const char **ret_ref)
{
	char **found = NULL;

	for (size_t k = 0; k < e->n_roles; k++) {
		struct probe_spec *w = &e->roles[k];

		if (w->password_ref && !i--)
			return *ret_ref = w->password_ref, (char **)&w->config.password;
		if (w->token_ref && !i--)
			return *ret_ref = w->token_ref, (char **)&w->config.token;
	}
	for (size_t k = 0; k < e->n_workloads; k++) {
		struct workload_login *l = &e->workloads[k].login;

		if (l->password_ref && !i--)
			return *ret_ref = l->password_ref, &l->password;
	}
	for (size_t k = 0; k < e->n_roles && !found; k++)
		found = tls__secret(&e->roles[k].config.tls, &i, ret_ref);
	for (size_t k = 0; k < e->n_workloads && !found; k++)
		found = http_options__secret(&e->workloads[k].http.options, &i, ret_ref);
	for (size_t k = 0; k < e->n_probes && !found; k++)
		found = custom_exchange__secret(&e->probes[k].health.exchange, &i, ret_ref);
	for (size_t k = 0; k < e->n_systems; k++) {
		const struct custom_workload *w = e->systems[k].workload;

		for (size_t x = 0; w && x < w->n_exchanges && !found; x++)
			found = custom_exchange__secret(&w->exchanges[x], &i, ret_ref);
	}
	return found;
}

static void free_strings(char **v, size_t n)
{
	for (size_t i = 0; i < n; i++)
		free(v[i]);
	free(v);
}

static void free_node(struct lab_node *node)
{
	for (size_t i = 0; i < node->n_files; i++) {
		free(node->files[i].name);
		free(node->files[i].template);
	}
	for (size_t i = 0; i < node->n_needs; i++) {
		free(node->needs[i].program);
		free(node->needs[i].package);
	}
	free(node->files);
	free(node->needs);
	free_strings(node->run, node->n_run);
	free_strings(node->env, node->n_env);
	free(node->depends_on);
	free(node->user);
	free(node->ready.url);
	free(node->ready.command);
	free(node->name);
}

static void free_endpoint(struct endpoint *ep)
{
	for (size_t i = 0; i < ep->n_selectors; i++)
		selector__reset(&ep->selectors[i]);
	free(ep->selectors);
	free(ep->name);
}

static void free_probe(struct probe_spec *w)
{
	const struct probe_config *c = &w->config;
	const char *const texts[] = {
		w->resource,	w->system,  w->password_ref, w->token_ref, w->health.step,
		c->master_name, c->account, c->vip,	     c->url,	   c->token_file,
		c->token,	c->user,    c->password,     c->database,  c->lease,
		c->identity,	c->topic,
	};

	for (size_t i = 0; i < ARRAY_SIZE(texts); i++)
		free((char *)texts[i]);
	tls__reset(&w->config.tls);
	free_strings(w->endpoints, w->n_endpoints);
	custom_exchange__reset(&w->health.exchange);
}

static void free_topic_settings(struct topic_setting *v, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		free(v[i].name);
		free(v[i].value);
	}
	free(v);
}

static void free_topic(struct topic_options *t)
{
	free_topic_settings(t->config, t->n_config);
	free_topic_settings(t->client_config, t->n_client_config);
	free(t->name);
	free(t->acks);
}

static void free_expectations(struct expectation *v, size_t n)
{
	for (size_t i = 0; i < n; i++)
		free(v[i].text);
	free(v);
}

static void free_observation(struct experiment *e)
{
	for (size_t i = 0; i < e->n_systems; i++) {
		struct custom_system *s = &e->systems[i];

		free(s->name);
		free(s->command);
		free(s->url);
		free(s->send);
		free(s->leader_re);
		free(s->epoch_re);
		custom__free(s->workload);
		free(s->candidate_re);
		free(s->follower_re);
	}
	for (size_t i = 0; i < e->n_roles; i++)
		free_probe(&e->roles[i]);
	for (size_t i = 0; i < e->n_probes; i++)
		free_probe(&e->probes[i]);
	for (size_t i = 0; i < e->n_workloads; i++) {
		struct workload *w = &e->workloads[i];

		free(w->name);
		free(w->system);
		free(w->check);
		free(w->login.user);
		free(w->login.password);
		free(w->login.password_ref);
		free(w->login.database);
		free(w->login.queue_type);
		free(w->login.consistency);
		free_topic(&w->topic);
		free(w->resource);
		free(w->target);
		free(w->read_from);
		free(w->login.isolation);
		free(w->login.sasl_mechanism);
		settings__reset(&w->login.session);
		free_strings(w->endpoints, w->n_endpoints);
		free(w->http.url);
		free(w->http.method);
		free(w->http.body);
		free(w->http.ok);
		json_decref(w->http.message);
		http_options__reset(&w->http.options);
		free(w->command.line);
		free(w->command.results);
		free(w->consumer.log);
	}
	free_expectations(e->expect, e->n_expect);
	free_expectations(e->allow, e->n_allow);
	free_expectations(e->guards, e->n_guards);
	free_strings(e->capture.endpoints, e->capture.n_endpoints);
	free(e->systems);
	free(e->roles);
	free(e->probes);
	free(e->workloads);
}

void experiment__free(struct experiment *e)
{
	if (!e)
		return;
	for (size_t i = 0; i < e->n_nodes; i++)
		free_node(&e->nodes[i]);
	for (size_t i = 0; i < e->n_endpoints; i++)
		free_endpoint(&e->endpoints[i]);
	for (size_t i = 0; i < e->n_faults; i++)
		fault__reset(&e->faults[i]);
	free_observation(e);
	free(e->nodes);
	free(e->endpoints);
	free(e->faults);
	steps__free(e->steps, e->n_steps);
	free(e->name);
	free(e->description);
	free(e->cure);
	free(e->source);
	free(e->file);
	free_strings(e->system_files, e->n_system_files);
	free(e->resolved);
	free(e->machine);
	free(e->recorded);
	free(e);
}
