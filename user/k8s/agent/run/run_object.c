// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/agent/run/run_object.h"

#include "k8s/client/json.h"
#include "k8s/resource/coordinate.h"
#include "k8s/resource/retain.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/log.h"

#include <assert.h>
#include <string.h>

void run_object__init(struct run_object *o, const struct runs_config *config,
		      const struct run_kind_info *kind, const json_t *json)
{
	*o = (struct run_object){
		.config = config,
		.kind = kind,
		.uid = xstrdup(kube__meta(json, "uid")),
		.ns = xstrdup(kube__meta(json, "namespace")),
		.name = xstrdup(kube__meta(json, "name")),
	};
	o->path = xasprintf("/apis/%s/namespaces/%s/%s/%s", kind->group_version, o->ns,
			    kind->plural, o->name);
}

void run_object__reset(struct run_object *o)
{
	cluster_object__reset(&o->spec);
	json_decref(o->json);
	free(o->uid);
	free(o->ns);
	free(o->name);
	free(o->path);
	free(o->message);
	*o = (struct run_object){0};
}

void run_object__update(struct run_object *o, const json_t *json)
{
	json_t *previous = o->json;

	if (strcmp(kube__meta(json, "uid") ?: "", o->uid) != 0 ||
	    coordinate__is_older(json, o->json))
		return;
	o->json = retain__copy(json, o->kind);
	json_decref(previous);
	o->dirty = true;
}

void run_object__set_message(struct run_object *o, const char *message)
{
	char *previous = o->message;

	o->message = message ? xstrdup(message) : NULL;
	free(previous);
	o->reason = NULL;
	o->dirty = true;
}

void run_object__event(struct run_object *o, bool warning, const char *reason, const char *message)
{
	o->config->ops->event(o->config->arg, o->json, warning, reason, message);
}

int64_t run_object__now(const struct run_object *o)
{
	return o->config->ops->api->now(o->config->arg);
}

int64_t run_object__realtime(const struct run_object *o)
{
	return o->config->ops->api->realtime(o->config->arg);
}

int64_t run_object__clock_ahead(const struct run_object *o)
{
	int64_t lo, hi;

	return o->config->ops->clock(o->config->arg, &lo, &hi) && lo > 0 ? lo : 0;
}

int64_t run_object__to_monotonic(const struct run_object *o, int64_t real_ns)
{
	return run_object__now(o) + (real_ns - run_object__realtime(o));
}

void run_object__requeue_at(struct run_object *o, int64_t mono_ns)
{
	if (mono_ns < o->due_ns)
		o->due_ns = mono_ns;
}

bool run_object__has_waited(struct run_object *o, int64_t *since_ns, int64_t delay_ns)
{
	int64_t now = run_object__now(o);

	if (!*since_ns)
		*since_ns = now;
	if (now >= *since_ns + delay_ns)
		return true;
	run_object__requeue_at(o, *since_ns + delay_ns);
	return false;
}

void run_object__requeue_retries(struct run_object *o)
{
	for (size_t i = 0; i < o->n_calls; i++)
		if (!o->calls[i]->busy && o->calls[i]->not_before_ns > run_object__now(o))
			run_object__requeue_at(o, o->calls[i]->not_before_ns);
}

void run_object__init_call(struct run_object *o, struct api_call *c, void *owner, const char *what)
{
	assert(o->n_calls < RUN_OBJECT_CALLS_MAX);
	o->calls[o->n_calls++] = c;
	api_call__init(c, o->config->ops->api, o->config->arg, owner, what, o->config->node,
		       o->uid);
}

void run_object__patch_status(struct run_object *o, struct api_call *c, json_t *body,
			      api_done_fn *done)
{
	api_call__send(c, "PATCH", body, done, "%s/status", o->path);
}

bool run_object__handle_response(struct run_object *o, struct api_call *c,
				 const struct kube_response *resp)
{
	bool refused = resp->status == 403 || resp->status == 404 || resp->status == 422;

	o->dirty = true;
	if (api_call__succeeded(c, resp))
		return true;
	/* 409 means that another agent was first; the watch will deliver the new version. */
	if (resp->status >= 300 && resp->status < 500 && resp->status != 409 &&
	    resp->status != 429 && !c->backoff.failures)
		log_warn("%s %s/%s: %s: %d %s", o->kind->kind, o->ns, o->name, c->what,
			 resp->status, resp->message);
	api_call__back_off(c, refused ? 5 * NS_PER_S : 0);
	return false;
}
