// SPDX-License-Identifier: GPL-2.0-only
#include "run/run_event.h"
#include "record/fields.h"
#include "spec/faults/endpoint_set.h"
#include "spec/faults/match.h"
#include "systems/settle.h"
#include "systems/system.h"
#include "lib/cleanup.h"
#include "lib/clock.h"

#include <math.h>
#include <net/ethernet.h>
#include <string.h>
#include <sys/utsname.h>

static json_t *names_json(char *const *v, size_t n)
{
	json_t *a = json_array();

	for (size_t i = 0; i < n; i++)
		json_array_append_new(a, json_string(v[i]));
	return a;
}

static json_t *fault_windows(const struct windows *w)
{
	json_t *a = json_array();

	for (size_t i = 0; i < w->n; i++)
		json_array_append_new(a, json_pack("[I,I]", (json_int_t)w->v[i].start_ns,
						   (json_int_t)w->v[i].end_ns));
	return a;
}

static json_t *fault_sides(const struct experiment *e, size_t fault)
{
	_cleanup_free_ int *side = xcalloc(e->n_endpoints + 1, sizeof(*side));
	json_t *a = json_array(), *names;
	int n = schedule__sides(e, fault, side);

	for (int s = 0; s < n; s++) {
		names = json_array();
		for (size_t i = 0; i < e->n_endpoints; i++)
			if (side[i] == s)
				json_array_append_new(names, json_string(e->endpoints[i].name));
		json_array_append_new(a, names);
	}
	return a;
}

/* An HTTPChaos is a fault for the requests that pods receive, and then one for those that they send. */
static bool is_outgoing_half(const struct experiment *e, size_t i)
{
	char name[64];

	if (!i || i >= e->n_faults || !e->faults[i].internal || !e->faults[i].match.http.set)
		return false;
	snprintf(name, sizeof(name), "%.54s" FAULT_OUTGOING, e->faults[i - 1].name);
	return !strcmp(e->faults[i].name, name);
}

/*
 * The name in the experiment file if that entry was expanded into several faults, otherwise NULL.
 */
static json_t *written_as(const struct experiment *e, size_t i)
{
	const struct fault *f = &e->faults[i];
	const size_t n = fault__base_name_length(f);

	if (f->name[n])
		return json_stringn(f->name, n);
	if (is_outgoing_half(e, i + 1))
		return json_string(f->name);
	return is_outgoing_half(e, i) ? json_string(f[-1].name) : NULL;
}

/* Describes all that must happen for a triggered fault to start. Returns NULL for other faults. */
static json_t *trigger_json(const struct fault *f)
{
	const struct only_if *o = &f->only_if;
	char event[128];

	if (!fault__describe_trigger(f, event, sizeof(event)))
		return NULL;
	if (!o->resource)
		return json_sprintf("%s", event);
	return json_sprintf("%s with %s as a %s of %s", event, o->endpoint,
			    fault_role_names[o->role], o->resource);
}

static bool is_certain(struct ramp probability)
{
	return probability.from == 1 && probability.to == 1;
}

static bool is_total_loss(const struct fault *f)
{
	if (!match__is_any(&f->match))
		return false;
	return ((f->types & CHAOS_BIT_LOSS) && f->loss.model == LOSS_RANDOM &&
		is_certain(f->loss.probability.p)) ||
	       ((f->types & CHAOS_BIT_REJECT) && is_certain(f->reject.probability.p));
}

static bool reaches(struct ramp r, double limit)
{
	return r.from >= limit || r.to >= limit;
}

static bool is_severe(const struct fault *f)
{
	return ((f->types & CHAOS_BIT_DELAY) && reaches(f->delay.latency_ns, NS_PER_S)) ||
	       ((f->types & CHAOS_BIT_LOSS) && loss__max_rate(&f->loss) >= 0.5) ||
	       ((f->types & CHAOS_BIT_REJECT) && reaches(f->reject.probability.p, 0.5)) ||
	       ((f->types & CHAOS_BIT_RESET) && reaches(f->reset.probability.p, 0.5)) ||
	       ((f->types & CHAOS_BIT_CORRUPT) && reaches(f->corrupt.probability.p, 0.5)) ||
	       ((f->types & CHAOS_BIT_RATE) &&
		fmin(f->rate.bytes_per_s.from, f->rate.bytes_per_s.to) <= ETH_DATA_LEN);
}

static json_t *fault_json(const struct plan *plan, const struct dataplane *dp, size_t i)
{
	const struct experiment *e = plan->e;
	const struct fault *f = &e->faults[i];
	char mechanism[128] = "none";
	json_t *o;

	if (fault__is_process(f))
		strcpy(mechanism, f->command.line ? "command" : "signals");
	else if (dp)
		dataplane__fault_mechanism(dp, i, mechanism, sizeof(mechanism));
	o = json_pack("{s:s,s:o,s:o,s:o,s:o,s:s,s:o*,s:o*}", "name", f->name, "parts",
		      fault__types_json(f), "windows",
		      f->after.set ? json_array() : fault_windows(&plan->windows[i]), "edges",
		      plan__edges(plan, i), "sides", fault_sides(e, i), "mechanism", mechanism,
		      "written_as", written_as(e, i), "waits_for", trigger_json(f));
	if (!fault__is_process(f) && !match__is_any(&f->match)) {
		_cleanup_(cleanup_text) struct text match = {0};

		match__describe(&f->match, &match);
		json_object_set_new(o, "filtered", json_true());
		fields__string(o, "match", match.n ? match.v + 1 : NULL);
	}
	if (is_total_loss(f))
		json_object_set_new(o, "total_loss", json_true());
	if (is_severe(f))
		json_object_set_new(o, "severe", json_true());
	if (fault__is_permanent_kill(f))
		json_object_set_new(o, "permanent", json_true());
	if (f->only_if.resource)
		json_object_set_new(o, "by_role", json_true());
	if (fault__is_process(f))
		json_object_set_new(o, "processes_of", names_json(f->to.names, f->to.n));
	if (fault__is_process(f) && (f->process.name || f->process.container))
		fields__string(o, "process", f->process.name ?: f->process.container);
	return o;
}

static json_t *guards_json(const struct experiment *e)
{
	json_t *a = json_array();

	for (size_t i = 0; i < e->n_guards; i++)
		json_array_append_new(a, json_string(e->guards[i].text));
	return a;
}

static json_t *faults_json(const struct plan *plan, const struct dataplane *dp)
{
	json_t *a = json_array();

	for (size_t i = 0; i < plan->e->n_faults; i++)
		json_array_append_new(a, fault_json(plan, dp, i));
	return a;
}

static json_t *resources_json(const struct experiment *e)
{
	json_t *a = json_array();

	for (const struct probe_spec *role = e->roles; role < e->roles + e->n_roles; role++) {
		const struct system *s = system__find(role->system);
		const char *options = s ? s->role.options ?: "" : "";
		json_t *o = json_pack("{s:s,s:s,s:o,s:I}", "resource", role->resource, "system",
				      role->system, "nodes",
				      names_json(role->endpoints, role->n_endpoints), "every_ns",
				      (json_int_t)role->config.every_ns);
		json_auto_t *by_address = json_array();

		for (size_t i = 0; i < role->n_endpoints; i++)
			if (endpoint__is_address(experiment__endpoint(e, role->endpoints[i])))
				json_array_append_new(by_address, json_string(role->endpoints[i]));
		if (json_array_size(by_address))
			json_object_set(o, "by_address", by_address);
		/* Where topics have leaders, the leader of the cluster only manages them. */
		if (!role->config.topic && system__has(options, "topic"))
			json_object_set_new(o, "metadata", json_true());
		else if (system__has(options, "partition"))
			json_object_set_new(o, "partition", json_integer(role->config.partition));
		json_array_append_new(a, o);
	}
	return a;
}

static json_t *probes_json(const struct experiment *e)
{
	json_t *a = json_array();

	for (size_t i = 0; i < e->n_probes; i++) {
		const struct probe_spec *w = &e->probes[i];
		const struct health_probe_spec *q = &w->health;

		json_array_append_new(
			a,
			json_pack("{s:s,s:o,s:i,s:i,s:I,s:I}", "name", w->resource, "nodes",
				  names_json(w->endpoints, w->n_endpoints), "failures",
				  (int)w->config.failures, "successes", (int)w->config.successes,
				  "every_ns", (json_int_t)w->config.every_ns, "until_ns",
				  (json_int_t)(q->for_ns ? q->at_ns + q->for_ns : e->duration_ns)));
		if (w->config.purpose != PURPOSE_HEALTH)
			json_object_update_new(json_array_get(a, i),
					       json_pack("{s:s,s:I}", "purpose",
							 purpose_names[w->config.purpose],
							 "within_ns", (json_int_t)q->within_ns));
	}
	return a;
}

static json_t *retry_json(const struct retry *t)
{
	return json_pack("{s:s,s:I,s:I,s:I,s:i,s:f}", "policy", retry_policies[t->policy],
			 "delay_ns", (json_int_t)t->delay_ns, "base_ns", (json_int_t)t->base_ns,
			 "cap_ns", (json_int_t)t->cap_ns, "attempts", (int)t->attempts, "budget",
			 t->budget);
}

static json_t *workload_json(const struct workload *w)
{
	const bool closed = w->mode == LOAD_CLOSED;

	return json_pack("{s:s,s:s,s:s,s:o,s:i,s:s,s:f,s:I,s:o,s:s,s:s?,s:b,s:o*,s:o*,s:s*}",
			 "name", w->name, "system", w->system, "check", w->check, "nodes",
			 names_json(w->endpoints, w->n_endpoints), "clients", (int)w->clients,
			 "mode", closed ? "closed" : "open", "reads", w->reads, "timeout_ns",
			 (json_int_t)w->timeout_ns, "retry", retry_json(&w->retry), "connections",
			 w->connection_per_attempt ? "new" : "keep", "target", w->target, "ordered",
			 w->ordered, "think_ns", closed ? json_integer(w->think_ns) : NULL,
			 "rate_per_s", closed ? NULL : json_real(w->rate_per_s), "arrival",
			 closed	      ? NULL
			 : w->poisson ? "poisson"
				      : "even");
}

static json_t *command_json(const struct workload *w)
{
	return json_pack("{s:s,s:s,s:s,s:o,s:s?,s:b,s:b}", "name", w->name, "system", w->system,
			 "check", w->check, "nodes", names_json(w->endpoints, w->n_endpoints),
			 "target", w->target, "command", true, "reports",
			 w->command.results || strstr(w->command.line, "${results}"));
}

/* True if an exchange of @c names another endpoint than the target, as in http://orders:8080/. */
static bool names_other_endpoint(const struct experiment *e, const struct workload *w,
				 const struct custom_workload *c)
{
	for (const struct endpoint *ep = e->endpoints; ep < e->endpoints + e->n_endpoints; ep++)
		for (size_t i = 0; i < c->n_exchanges; i++)
			if (strcmp(ep->name, w->target ?: "") != 0 &&
			    endpoint__is_named_in(ep->name, c->exchanges[i].text ?: ""))
				return true;
	return false;
}

static const struct custom_workload *custom_of(const struct experiment *e, const struct workload *w)
{
	const struct custom_system *s = experiment__system(e, w->system);

	return s ? s->workload : NULL;
}

/* Returns @url up to the end of its host and port, for the caller to free. */
static char *origin_of(const char *url)
{
	const char *host = strstr(url, "//") ?: url;

	host += strspn(host, "/");
	return xstrndup(url, (size_t)(host - url) + strcspn(host, "/?#"));
}

static bool is_own_url(const char *url)
{
	static const char *const own[] = {"${ip", "${node}", "//localhost", "//127.", "//[::1]"};
	_cleanup_free_ char *origin = origin_of(url);

	for (size_t i = 0; i < ARRAY_SIZE(own); i++)
		if (strstr(origin, own[i]))
			return true;
	return false;
}

static bool routes_requests(const struct experiment *e, const struct workload *w)
{
	const struct custom_workload *c = custom_of(e, w);

	if (c)
		return custom__uses_endpoint_addresses(c) || names_other_endpoint(e, w, c);
	if (w->http.url)
		return !w->target && !is_own_url(w->http.url);
	return system__routes(w->system);
}

/* Returns the endpoint that @text names, or NULL if that is none or several, as in db://a,b. */
static const char *only_endpoint_in(const struct experiment *e, const char *text)
{
	const char *found = NULL;
	size_t n = 0;

	for (const struct endpoint *ep = e->endpoints; text && ep < e->endpoints + e->n_endpoints;
	     ep++) {
		_cleanup_free_ char *in_list = xasprintf(",%s", ep->name);

		if ((endpoint__is_named_in(ep->name, text) || strstr(text, in_list)) && !n++)
			found = ep->name;
	}
	return n == 1 ? found : NULL;
}

/* Returns the endpoint that all requests of @c name, unless it is a server with a role. */
static const char *named_proxy(const struct experiment *e, const struct custom_workload *c)
{
	const char *first = only_endpoint_in(e, c->session
							?: c->n_exchanges ? c->exchanges[0].text
									  : NULL);

	for (size_t i = 1; !c->session && i < c->n_exchanges; i++)
		if (only_endpoint_in(e, c->exchanges[i].text) != first)
			return NULL;
	/* A client may use such a server only to find the leader. */
	for (size_t i = 0; first && i < e->n_roles; i++)
		if (names__contain(e->roles[i].endpoints, e->roles[i].n_endpoints, first))
			return NULL;
	return first;
}

/* Returns the endpoint to which all requests of @w go, such as a load balancer, or NULL. */
static const char *named_server(const struct experiment *e, const struct workload *w)
{
	_cleanup_free_ char *origin = w->http.url ? origin_of(w->http.url) : NULL;
	const struct custom_workload *c = custom_of(e, w);

	return c ? named_proxy(e, c) : only_endpoint_in(e, origin);
}

/* Returns the method of a request if it may change the state of the server, or else NULL. */
static const char *write_method(const char *method, const char *body)
{
	static const char *const methods[] = {"POST", "PUT", "PATCH", "DELETE"};

	for (size_t i = 0; i < ARRAY_SIZE(methods); i++)
		if (!strcmp(method ?: body ? "POST" : "GET", methods[i]))
			return methods[i];
	return NULL;
}

/* The gRPC status OK is 0. */
static bool wants_rejections(const struct http_workload *w)
{
	const int first_error = w->grpc ? 1 : 400;
	int first = 0;

	while (first <= STATUS_MAX && !w->expected.has[first])
		first++;
	return first >= first_error && first <= STATUS_MAX;
}

/* Returns @url without its host and its query, which may have secrets (new reference). */
static json_t *url_path(const char *url)
{
	const char *scheme_end = strstr(url, "://");
	const char *host = scheme_end ? scheme_end + strlen("://") : url;
	const char *path = host + strcspn(host, "/?");

	return json_stringn(path, strcspn(path, "?"));
}

/* Says in @o what is known about the effect of the requests of @w, if no check defines that. */
static void add_effect(const struct experiment *e, const struct workload *w, json_t *o)
{
	const struct custom_workload *c = strcmp(w->check, "none") ? NULL : custom_of(e, w);
	const struct custom_exchange *x = c ? custom__request(c) : NULL;
	const char *method = NULL;

	if (w->http.url)
		json_object_set_new(o, "path", url_path(w->http.url));
	if (w->http.url && wants_rejections(&w->http))
		json_object_set_new(o, "wants_rejections", json_true());
	if (w->http.url && !w->http.grpc)
		method = write_method(w->http.method, w->http.body);
	else if (x && x->via == VIA_HTTP)
		method = write_method(x->method, x->body);
	if (method)
		json_object_update_new(o, json_pack("{s:b,s:s}", "writes", true, "method", method));
	else if (w->http.grpc || (x && (x->via != VIA_HTTP || strcmp(x->action, "request") != 0)))
		json_object_set_new(o, "opaque", json_true());
}

/* Returns whether the clients of @w connect to a server that @role probes, on whichever port. */
static bool uses_nodes_of(const struct workload *w, const struct probe_spec *role)
{
	for (size_t i = 0; i < (w->target ? 1 : w->n_endpoints); i++)
		if (names__contain(role->endpoints, role->n_endpoints,
				   w->target ?: w->endpoints[i]))
			return true;
	return false;
}

static bool uses_port_of(const struct workload *w, const struct probe_spec *role)
{
	const struct system *s = system__find(w->system);

	return s && s->store && (w->port ?: s->store->port) == (role->config.port ?: s->role.port);
}

/* A dot equals an underscore: the NATS driver replaces it, and in Kafka the two collide. */
static bool is_same_topic(const char *a, const char *b)
{
	while (*a && *b && (*a == *b || (strchr("._", *a) && strchr("._", *b))))
		a++, b++;
	return !*a && !*b;
}

/* A topic that the file does not name is chaos-WORKLOAD or chaos-CHECK-WORKLOAD. */
static bool uses_other_topic(const struct workload *w, const struct probe_spec *role)
{
	_cleanup_free_ char *plain = xasprintf("chaos-%s", w->name);
	_cleanup_free_ char *of_check = xasprintf("chaos-%s-%s", w->check, w->name);
	const char *topic = role->config.topic;

	if (!topic)
		return false;
	if (w->topic.name)
		return !is_same_topic(w->topic.name, topic);
	return !is_same_topic(plain, topic) && !is_same_topic(of_check, topic);
}

/* Returns how well the servers of @w and of @role agree: 0 if they do not, and 2 at most. */
static int agreement(const struct workload *w, const struct probe_spec *role)
{
	if (strcmp(w->system, role->system) != 0 || !uses_nodes_of(w, role) ||
	    uses_other_topic(w, role))
		return 0;
	return 1 + uses_port_of(w, role);
}

/*
 * Returns whether the file shows that @w does not use the resource of @role, although it has the same
 * system: it has another topic, another resource fits it better, or it uses servers of its own
 * while another workload fits. Otherwise its server may be a proxy.
 */
static bool is_unrelated(const struct experiment *e, const struct workload *w,
			 const struct probe_spec *role)
{
	const int own = agreement(w, role);

	if (strcmp(w->system, role->system) != 0)
		return false;
	/* A quorum queue has a leader of its own, like a topic. */
	if (uses_other_topic(w, role) || !strcmp(w->login.queue_type ?: "", "quorum"))
		return true;
	for (size_t i = 0; i < e->n_roles; i++)
		if (agreement(w, &e->roles[i]) > own)
			return true;
	for (size_t i = 0; !own && !w->target && !routes_requests(e, w) && i < e->n_workloads; i++)
		if (e->workloads[i].system && agreement(&e->workloads[i], role))
			return true;
	return false;
}

static json_t *unrelated_json(const struct experiment *e, const struct workload *w)
{
	json_auto_t *a = json_array();

	for (size_t i = 0; i < e->n_roles; i++)
		if (is_unrelated(e, w, &e->roles[i]))
			json_array_append_new(a, json_string(e->roles[i].resource));
	return json_array_size(a) ? json_incref(a) : NULL;
}

static json_t *workloads_json(const struct experiment *e)
{
	json_t *a = json_array();

	for (size_t i = 0; i < e->n_workloads; i++) {
		const struct workload *w = &e->workloads[i];
		json_t *o;

		if (w->consumer.log)
			continue;
		o = w->command.line ? command_json(w) : workload_json(w);
		if (w->mode == LOAD_OPEN && !w->command.line)
			json_object_set_new(o, "max_clients", json_integer(w->max_clients));
		if (w->at_ns)
			json_object_set_new(o, "at_ns", json_integer(w->at_ns));
		if (w->for_ns)
			json_object_set_new(o, "for_ns", json_integer(w->for_ns));
		if (!w->command.line && !w->http.url && !w->at_ns &&
		    (!strcmp(w->check, "none") || !strcmp(w->check, "lock")))
			json_object_set_new(o, "warm_up_ns",
					    json_integer(e->warm_up_ns ?: WARM_UP_NS));
		add_effect(e, w, o);
		if (custom_of(e, w) && custom__names_refusals(custom_of(e, w)))
			json_object_set_new(o, "not_leader", json_true());
		if (!strcmp(w->check, "bank"))
			json_object_set_new(o, "total",
					    json_integer((json_int_t)w->accounts * w->balance));
		json_object_update_new(o, json_pack("{s:o*}", "unrelated", unrelated_json(e, w)));
		if (w->read_from)
			json_object_set_new(o, "read_from", json_string(w->read_from));
		if (w->read_from || routes_requests(e, w))
			json_object_update_new(o,
					       json_pack("{s:b,s:s*}", "routes", true, "via",
							 w->read_from ? NULL : named_server(e, w)));
		json_array_append_new(a, o);
	}
	return a;
}

static void add_consumers(const struct experiment *e, json_t *run)
{
	json_auto_t *a = json_array();

	for (size_t i = 0; i < e->n_workloads; i++) {
		const struct workload *w = &e->workloads[i];

		if (w->consumer.log)
			json_array_append_new(
				a, json_pack("{s:s,s:s,s:o,s:i,s:b,s:b,s:b}", "name", w->name,
					     "workload", w->consumer.log, "nodes",
					     names_json(w->endpoints, w->n_endpoints), "clients",
					     (int)w->clients, "group", w->consumer.group, "ordered",
					     w->ordered, "sequential",
					     system__find(w->system)->store->consumer->ordered));
	}
	if (json_array_size(a))
		json_object_set(run, "consumers", a);
}

json_t *run_event__build(const struct experiment *e, const char *run_id, const char *node,
			 const struct journal *journal, const struct injector *injector,
			 const struct observer *observer)
{
	const struct plan *plan = injector__plan(injector);
	const struct dataplane *dp = injector__dataplane(injector);
	json_t *o = json_object(), *nodes = json_array(), *expect = json_array();
	json_t *allow = json_array();
	json_t *exempt = json_array();
	const char *queue = dp ? dataplane__queue_mechanism(dp) : NULL;
	char mechanism[64], kernel[256];
	struct utsname u = {0};

	uname(&u);
	snprintf(kernel, sizeof(kernel), "%.100s %.100s", u.release, u.machine);
	snprintf(mechanism, sizeof(mechanism), "%s%s%s", dp ? dataplane__mechanism(dp) : "none",
		 queue ? ", " : "", queue ? queue : "");
	for (size_t i = 0; i < e->n_endpoints; i++)
		json_array_append_new(nodes, json_string(e->endpoints[i].name));
	for (size_t i = 0; i < e->n_expect; i++)
		json_array_append_new(expect, json_string(e->expect[i].text));
	for (size_t i = 0; i < e->n_allow; i++)
		json_array_append_new(allow, json_string(e->allow[i].text));
	/*
	 * The exemptions of one address for several protocols are adjacent. List the address once.
	 */
	for (size_t i = 0; plan && i < plan->dp.n_exempts; i++) {
		const struct dp_exempt *x = &plan->dp.exempts[i];

		if (!i || strcmp(x->what, x[-1].what) != 0)
			json_array_append_new(exempt, json_string(x->what));
	}

	json_object_set_new(o, "version", json_integer(RECORD_VERSION));
	json_object_set_new(o, "name", json_string(e->name));
	json_object_set_new(o, "description",
			    e->description ? json_string(e->description) : json_null());
	if (e->cure)
		json_object_set_new(o, "cure", json_string(e->cure));
	json_object_set_new(o, "run_id", json_string(run_id));
	json_object_set_new(o, "seed", json_integer((json_int_t)e->seed));
	json_object_set_new(o, "kernel", json_string(kernel));
	json_object_set_new(o, "tool", json_string("chaos " CHAOS_VERSION));
	json_object_set_new(o, "duration_ns", json_integer(e->duration_ns));
	json_object_set_new(o, "start_monotonic_ns", json_integer(journal__t0(journal)));
	json_object_set_new(
		o, "start_realtime_ns",
		json_integer(journal__start_realtime(journal)
				     ?: clock__realtime() - clock__now() + journal__t0(journal)));
	json_object_set_new(o, "places", observer__instances(observer));
	if (node)
		json_object_set_new(o, "node", json_string(node));
	if (journal__joined(journal))
		json_object_set_new(o, "joined_ns", json_integer(journal__joined(journal)));
	/* The faults stayed on, so their counts include those of the previous segment. */
	if (injector__took_over(injector))
		json_object_set_new(o, "took_over", json_true());
	json_object_set_new(o, "traffic_bin_ns", json_integer(e->traffic_bin_ns));
	json_object_set_new(o, "mechanism", json_string(mechanism));
	json_object_set_new(o, "nodes", nodes);
	json_object_set_new(o, "faults", plan ? faults_json(plan, dp) : json_array());
	json_object_set_new(o, "resources", resources_json(e));
	json_object_set_new(o, "probes", probes_json(e));
	json_object_set_new(o, "workloads", workloads_json(e));
	add_consumers(e, o);
	json_object_set_new(o, "servers", json_integer((json_int_t)injector__n_servers(injector)));
	json_object_set_new(o, "expect", expect);
	json_object_set_new(o, "allow", allow);
	json_object_set_new(o, "guards", guards_json(e));
	json_object_set_new(o, "exempt", exempt);
	return o;
}
