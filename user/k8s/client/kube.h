/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * kube.h: a client for the Kubernetes API, with requests and watches. A watch stays correct when
 * connections fail.
 *
 * It is single-threaded: all work is done, and all callbacks are called, inside kube__wait(). It
 * uses HTTP/1.1 with persistent connections (libcurl) and jansson, and never prints or exits.
 * Callbacks (done, event) may call everything here except kube__wait(), kube__call() and
 * kube__close(). The JSON that they get is borrowed until they return; json_incref() keeps it.
 *
 * These limits protect against defective or hostile servers and proxies:
 *   one response, list item or watch event  KUBE_RESPONSE_MAX bytes
 *   one page of a list                      KUBE_PAGE_BYTES_MAX bytes; then pages get smaller
 *   depth of JSON                           KUBE_DEPTH_MAX
 *   values in one response or object        KUBE_VALUES_MAX (100 bytes each)
 * A list is read object by object, so only one object is in memory, whatever the size of the page.
 * It may be of any length, or one namespace could make a list of all of them fail.
 * Redirects are not followed. Timeouts also apply to slow transfers.
 */
#ifndef CHAOS_K8S_CLIENT_KUBE_H
#define CHAOS_K8S_CLIENT_KUBE_H

#include "lib/error.h"

#include <jansson.h>
#include <poll.h>
#include <stddef.h>
#include <stdint.h>

enum {
	KUBE_RESPONSE_MAX =
		8 * 1024 * 1024, /* lists and watches truncate larger objects; see frame.h */
	KUBE_PAGE_BYTES_MAX = 128 * 1024 * 1024,
	KUBE_TEXT_MAX = 128 * 1024,
	KUBE_DEPTH_MAX = 128,
	KUBE_VALUES_MAX = 1000000,
	KUBE_PAGE = 500, /* objects in a page of a list */
};

/* --- configuration and credentials ------------------------------------------------------------ */

/* A credential plugin (client.authentication.k8s.io); see exec.h. */
struct kube_exec {
	char *api_version, *command, *hint;
	char **args;  /* NULL-terminated; may be NULL */
	char **env;   /* NULL-terminated "NAME=VALUE"; may be NULL */
	bool cluster; /* provideClusterInfo */
};

/* Strings are owned, and NULL if not given. As in kubectl, data takes precedence over a file. */
struct kube_config {
	char *server; /* "https://10.96.0.1:443", without a trailing slash */
	char *ns;     /* default namespace; never NULL after success */
	char *ca_file, *cert_file, *key_file;
	char *ca_data, *cert_data, *key_data; /* decoded: PEM */
	char *token;
	char *token_file; /* read for each request, because it rotates; overrides @token */
	char *user, *password;
	char *tls_name; /* the name in the server's certificate, if not the address */
	char *proxy;	/* "": none; NULL: from the environment */
	bool insecure;	/* don't verify the server's certificate */
	struct kube_exec *exec;
};

/*
 * Load the in-cluster configuration: KUBERNETES_SERVICE_HOST, KUBERNETES_SERVICE_PORT, and the
 * files token, ca.crt and namespace (optional) in @root, which defaults to
 * /var/run/secrets/kubernetes.io/serviceaccount. Returns -ENOENT outside a pod.
 */
int kube_config__in_cluster(const char *root, struct kube_config *ret, struct error *err);

/*
 * Load a kubeconfig. @path defaults to the first existing file in $KUBECONFIG, else ~/.kube/config,
 * and @context to its current-context. Relative paths are relative to its directory. Returns
 * -ENOENT, or -EINVAL with "FILE:LINE:COL: message", which suggests the nearest name for an unknown
 * context, cluster or user. Unknown keys are ignored, as by kubectl. No command is run and no
 * server is contacted.
 */
int kube_config__load(const char *path, const char *context, struct kube_config *ret,
		      struct error *err);
/* The same for a string, without I/O. @path is used for messages and relative paths. */
int kube_config__parse(const char *path, const char *text, size_t len, const char *context,
		       struct kube_config *ret, struct error *err);
/* Free everything and overwrite the secrets. Accepts a zeroed @c, and may be called twice. */
void kube_config__reset(struct kube_config *c);

/* --- the client ------------------------------------------------------------------------------- */

struct kube;

/*
 * @c is borrowed until kube__close(), and receives the credentials from its `exec` plugin. The
 * server is not contacted. Returns -EINVAL if the server is not an http(s) URL or the plugin fails.
 */
int kube__open(struct kube_config *c, struct kube **ret, struct error *err);
/* Cancels all requests and watches without calling their callbacks. Accepts NULL. */
void kube__close(struct kube *k);

static inline void cleanup_kube(struct kube **k)
{
	kube__close(*k);
}

/* Call @fn with the HTTP status of each completed request, or 0 if there was no response. */
void kube__count_responses(struct kube *k, void (*fn)(void *arg, int status), void *arg);

/*
 * Wait for the network or for one of @fds, until the CLOCK_MONOTONIC time @until_ns, and call the
 * callbacks that are due. @fds[].revents are set as by poll(), including POLLHUP and POLLERR.
 * Returns how many of @fds have events; 0 after a timeout, a callback or a signal; or a negative
 * errno. It may return early.
 */
int kube__wait(struct kube *k, struct pollfd *fds, size_t n_fds, int64_t until_ns);

/* --- one request ------------------------------------------------------------------------------ */

struct kube_response {
	int status;	    /* the HTTP status; 0 if there was no response */
	int error;	    /* why there was no response, such as -ETIMEDOUT; else 0 */
	const json_t *body; /* NULL if empty, not JSON, incomplete or above the limits */
	const char *text;   /* up to KUBE_TEXT_MAX bytes that are not JSON, with spaces for NULs */
	const char *frames; /* all that the server has sent on a WebSocket; else NULL */
	size_t frames_len;
	char message[256]; /* Status.message or libcurl's error; "" on success */
};

typedef void kube_done_fn(void *arg, const struct kube_response *resp);

struct kube_request {
	const char *method; /* "GET", "POST", "PUT", "PATCH", "DELETE" */
	/* With the query string, URL-encoded. Spaces and control characters are rejected. */
	const char *path;
	const char *content_type; /* of the body; NULL: application/json */
	const json_t *body;	  /* may be NULL; serialized before kube__request() returns */
	int64_t timeout_ns;	  /* of the whole request; 0: 30 s */
	size_t response_max;	  /* bytes; 0: KUBE_RESPONSE_MAX */
	/* Upgrade to a WebSocket with this static subprotocol, and read until the server closes it. */
	const char *websocket;
	kube_done_fn *done;
	void *arg;
};

/*
 * Send a request. It succeeds with a 2xx status and a body. A response that is incomplete, too long
 * or not JSON has its status, a NULL @body and a @message. After 429 or 503 with Retry-After, which
 * mean that the server did nothing, the request is retried if the timeout allows. There are no
 * other retries, except that libcurl resends a request if it finds a persistent connection closed.
 * A request that timed out may have been executed.
 *
 * Returns -EINVAL for an invalid path or method. Otherwise @done is called exactly once, later,
 * inside kube__wait(), unless the request is cancelled.
 */
int kube__request(struct kube *k, const struct kube_request *r);
/* Cancel the requests with this @arg. The server may still execute them. */
void kube__cancel(struct kube *k, const void *arg);

/*
 * Send a request and block until the response arrives. Watches continue meanwhile. @r->done and
 * @r->arg are not used. @ret_body (may be NULL) gets a new reference; @ret->body and @ret->text are
 * NULL. Returns 0 for a 2xx status with JSON, -ENOENT for 404, -EEXIST for 409 to a POST, -ESTALE
 * for other 409 and for 410, -EACCES for 401 and 403, -EINVAL for other 4xx, @ret->error without a
 * response, and -EPROTO otherwise. Returns -EINTR if @wake_fd (-1: none) becomes readable first.
 */
int kube__call(struct kube *k, const struct kube_request *r, int wake_fd, struct kube_response *ret,
	       json_t **ret_body);

/* --- watches ---------------------------------------------------------------------------------- */

struct kube_watch;

enum kube_event {
	KUBE_UPDATED, /* @obj exists with this content; may be repeated without a change */
	KUBE_DELETED, /* @obj was deleted; it may have only metadata.namespace, name and uid */
	KUBE_SYNCED,  /* all objects are known: after a list, and after reconnecting */
	/* no connection or no permission, as @message explains; it retries */
	KUBE_DISCONNECTED,
};

/* @obj is set only for UPDATED and DELETED, and @message only for DISCONNECTED. */
typedef void kube_event_fn(void *arg, enum kube_event ev, const json_t *obj, const char *message);

struct kube_watch_spec {
	const char *path;	    /* of the collection, without a query: "/api/v1/pods" */
	const char *field_selector; /* may be NULL; the watch encodes it */
	const char *label_selector;
	unsigned int page; /* objects in a page; 0: KUBE_PAGE */
	/* The server closes a stream after this time; 0 selects a random one from 240 to 360 s. */
	unsigned int timeout_s;
	kube_event_fn *event;
	void *arg;
};

/*
 * Watch a collection, like a reflector of client-go: list it in pages, then watch with bookmarks
 * from the list's resourceVersion. Strings are copied. No callback is called before kube__wait().
 * Returns -EINVAL for an invalid path. It guarantees the following:
 * - Each @obj has a string metadata.name; namespace and uid may be absent. `kind` and `apiVersion`
 *   are absent from most listed objects, as the server sends them.
 * - Changes of an object are reported in order. After a disconnection, only the last of several
 *   changes may be reported.
 * - A deleted object is reported as DELETED exactly once, even if it was deleted between two lists.
 *   An object that was recreated (with another uid) is reported as DELETED, then UPDATED.
 * - SYNCED follows each complete list (after DELETED for its missing objects), and each outage.
 * - DISCONNECTED is reported once for each outage, and again when the reason changes. 403 and 404
 *   (no permission, no CRD yet) count as outages too, and are retried after 5 to 10 s. Other errors
 *   are retried after a random time of up to 0.2 s, which doubles with each failure up to 30 s.
 *   Retry-After of 429 and 503 is respected, up to 60 s.
 * - A stream that the server closes is reopened at once from the last resourceVersion. 410 (status
 *   or event) causes a relist. A silent connection is abandoned after timeout_s + 15 s, or after
 *   about 30 s if the peer does not respond to TCP keepalives.
 */
int kube__watch(struct kube *k, const struct kube_watch_spec *s, struct kube_watch **ret);
/* Stop the watch. Its callback is not called again, not even for data that has arrived. */
void kube_watch__stop(struct kube_watch *w);
/* True between SYNCED and DISCONNECTED. */
bool kube_watch__synced(const struct kube_watch *w);

/* --- time ------------------------------------------------------------------------------------- */

/*
 * Get bounds on our CLOCK_REALTIME minus the server's, in ns. They come from the Date headers of
 * all responses. Each has whole seconds, so it bounds the offset to one second plus the round-trip
 * time. The bounds are intersected, and widen by 100 ppm of their age. After a step of either
 * clock, the estimate starts again. Returns false before the first response.
 */
bool kube__clock(const struct kube *k, int64_t *ret_lo_ns, int64_t *ret_hi_ns);

#endif
