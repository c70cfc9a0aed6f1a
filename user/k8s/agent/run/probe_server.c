// SPDX-License-Identifier: GPL-2.0-only
#include "k8s/agent/run/probe_server.h"

#include "k8s/agent/run/work_dir.h"
#include "k8s/pods/access.h"
#include "k8s/resource/api_probe.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/file.h"
#include "lib/json.h"
#include "systems/transport/agent_link.h"

#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>

enum {
	/* Each has a connection to the API server, and a response that the only thread parses. */
	IN_FLIGHT_PER_NS = 32,
	RESPONSE_MAX = 128 * 1024,
	HELLO_MAX = 1024,
};

struct probe_client {
	struct probe_server *server;
	struct probe_client *next;
	int fd;
	pid_t run;		/* the parent of the probe's process */
	char *probe, *instance; /* NULL before the first message; one allocation */
	uint32_t sequence;
	json_t *request; /* NULL unless one is in flight */
	char ns[64];	 /* of that request */
};

struct probe_server {
	struct runs_config c;
	const struct runs *runs;
	int listener, epoll;
	struct probe_client *clients;
};

static void cancel(struct probe_client *c)
{
	c->server->c.ops->api->cancel(c->server->c.arg, c);
	json_decref(TAKE_PTR(c->request));
}

static void probe_client__free(struct probe_client *c)
{
	struct probe_client **at = &c->server->clients;

	while (*at != c)
		at = &(*at)->next;
	*at = c->next;
	cancel(c);
	/* A job that was just forked may still have a copy, which would keep it in the set. */
	epoll_ctl(c->server->epoll, EPOLL_CTL_DEL, c->fd, NULL);
	close(c->fd);
	free(c->probe);
	free(c);
}

/* A probe that does not read its responses loses them. */
static void respond(struct probe_client *c, int status, const char *text, size_t len)
{
	_cleanup_free_ struct agent_response *r = xmalloc(sizeof(*r));

	if (len > sizeof(r->text)) {
		status = AGENT_NO_RESULT;
		text = "the output exceeds 64 KiB";
		len = strlen(text);
	}
	r->sequence = c->sequence;
	r->status = status;
	memcpy(r->text, text, len);
	send(c->fd, r, offsetof(struct agent_response, text) + len, MSG_NOSIGNAL);
}

static void fail(struct probe_client *c, const char *reason)
{
	respond(c, AGENT_NO_RESULT, reason, strlen(reason));
}

static void on_response(void *arg, const struct kube_response *resp)
{
	struct probe_client *c = arg;
	json_auto_t *request = TAKE_PTR(c->request);
	_cleanup_(cleanup_text) struct text output = {0};
	const bool exec = api_probe__is_exec(request);
	int status = AGENT_NO_RESULT;

	if (exec && resp->frames) {
		status = api_probe__exec_result(resp->frames, resp->frames_len, &output);
	} else if (!exec && resp->status == 200 && resp->body) {
		status = api_probe__state_result(request, resp->body, &output);
	} else {
		/* The 404 of a resource that does not exist names no object. */
		if (!exec && resp->status == 404 &&
		    json_object_get(json_object_get(resp->body, "details"), "name"))
			status = 1;
		text__add(&output, "%s", resp->message);
	}
	respond(c, status, output.v ?: "", output.n);
}

/* Admission has checked the creator's permissions only in the object's own namespace. */
static const char *find_pod(const json_t *members, const char *instance, const char *ns)
{
	const json_t *endpoint, *pod;
	size_t i, k;

	json_array_foreach(json_object_get(members, "endpoints"), i, endpoint)
		json_array_foreach(json_object_get(endpoint, "pods"), k, pod)
			if (!strcmp(json__text(pod, "place", ""), instance) &&
			    !strcmp(json__text(pod, "namespace", ""), ns))
				return json__text(pod, "name", NULL);
	return NULL;
}

static size_t count_in_flight(const struct probe_server *s, const char *ns)
{
	size_t n = 0;

	for (const struct probe_client *c = s->clients; c; c = c->next)
		n += c->request && !strcmp(c->ns, ns);
	return n;
}

static void start_request(struct probe_client *c)
{
	const struct probe_server *s = c->server;
	const json_t *members = NULL;
	const struct cluster_object *o = runs__find_child(s->runs, c->run, &members);
	struct kube_request rq = {
		.method = "GET", .response_max = RESPONSE_MAX, .done = on_response, .arg = c};
	const char *pod = o ? find_pod(members, c->instance, o->ns) : NULL;
	json_auto_t *request = NULL;
	_cleanup_free_ char *path = NULL;
	struct error err = {0};

	for (size_t i = 0; o && !request && i < o->e->n_probes; i++)
		if (!strcmp(o->e->probes[i].resource, c->probe)) {
			request = api_probe__request(&o->e->probes[i]);
			rq.timeout_ns = o->e->probes[i].config.timeout_ns + NS_PER_S;
		}
	if (!request || (api_probe__is_exec(request) && !pod))
		return fail(c, "the agent does not know this probe or its pod");
	if (count_in_flight(s, o->ns) >= IN_FLIGHT_PER_NS)
		return fail(c, "32 requests of this namespace's probes are in flight on this node");
	if (access__check_delegated(s->c.grants, o, &err))
		return fail(c, err.msg);
	rq.path = path = api_probe__path(request, o->ns, pod);
	rq.websocket = api_probe__is_exec(request) ? API_PROBE_PROTOCOL : NULL;
	if (s->c.ops->api->request(s->c.arg, &rq))
		return fail(c, "the request is not valid");
	snprintf(c->ns, sizeof(c->ns), "%s", o->ns);
	c->request = TAKE_PTR(request);
}

/* Returns false if the connection is to be closed. */
static bool receive(struct probe_client *c)
{
	char message[HELLO_MAX];
	const ssize_t n = recv(c->fd, message, sizeof(message), 0);

	if (n <= 0)
		return n < 0 && errno == EAGAIN;
	if (!c->probe) {
		c->instance = c->probe = xstrndup(message, (size_t)n);
		strsep(&c->instance, "\n");
		return c->instance;
	}
	if (n != sizeof(c->sequence))
		return false;
	/* The probe has given up on the previous request. */
	cancel(c);
	memcpy(&c->sequence, message, sizeof(c->sequence));
	start_request(c);
	return true;
}

static void accept_client(struct probe_server *s)
{
	_cleanup_close_ int fd = accept4(s->listener, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK);
	_cleanup_free_ struct probe_client *c = xcalloc(1, sizeof(*c));
	struct epoll_event event = {.events = EPOLLIN, .data.ptr = c};
	struct ucred peer;
	socklen_t len = sizeof(peer);

	if (fd < 0 || getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &len) < 0 ||
	    epoll_ctl(s->epoll, EPOLL_CTL_ADD, fd, &event) < 0)
		return;
	*c = (struct probe_client){.server = s,
				   .next = s->clients,
				   .fd = TAKE_FD(fd),
				   .run = (pid_t)file__process_status(peer.pid, "\nPPid:")};
	s->clients = TAKE_PTR(c);
}

void probe_server__step(struct probe_server *s)
{
	struct epoll_event events[64];
	const int n = epoll_wait(s->epoll, events, ARRAY_SIZE(events), 0);

	for (int i = 0; i < n; i++)
		if (!events[i].data.ptr)
			accept_client(s);
		else if (!receive(events[i].data.ptr))
			probe_client__free(events[i].data.ptr);
}

int probe_server__fd(const struct probe_server *s)
{
	return s->epoll;
}

int probe_server__open(const struct runs_config *c, const struct runs *runs,
		       struct probe_server **ret, struct error *err)
{
	_cleanup_free_ char *path = work_dir__path(c->dir, WORK_DIR_SOCKET);
	_cleanup_close_ int listener = agent_link__listen(path), epoll = -1;

	if (listener < 0)
		return err__set(err, listener, "%s: %s", path, strerror(-listener));
	epoll = epoll_create1(EPOLL_CLOEXEC);
	if (epoll < 0 ||
	    epoll_ctl(epoll, EPOLL_CTL_ADD, listener, &(struct epoll_event){.events = EPOLLIN}) < 0)
		return err__set(err, -errno, "epoll: %s", strerror(errno));
	*ret = xcalloc(1, sizeof(**ret));
	**ret = (struct probe_server){
		.c = *c, .runs = runs, .listener = TAKE_FD(listener), .epoll = TAKE_FD(epoll)};
	return 0;
}

void probe_server__close(struct probe_server *s)
{
	if (!s)
		return;
	while (s->clients)
		probe_client__free(s->clients);
	close(s->listener);
	close(s->epoll);
	free(s);
}
