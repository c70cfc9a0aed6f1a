/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * kube.h: a client of the Kubernetes API, with requests and watches. A watch stays correct when
 * connections fail.
 *
 * One thread, one event loop: all work is done and all functions are called inside kube__wait().
 * HTTP/1.1 with persistent connections by libcurl, JSON by jansson. It never prints or exits.
 * Callbacks (done, event) may call everything here except kube__wait(), kube__call...() and
 * kube__close(). JSON that they get is borrowed until they return; json_incref() keeps it.
 *
 * Limits against defective or hostile servers and proxies:
 *   one answer, one object of a list, one event of a watch  KUBE_RESPONSE_MAX bytes
 *   one list, all pages together                            KUBE_LIST_MAX bytes
 *   depth of JSON                                           KUBE_DEPTH_MAX
 *   values in one answer or object                          KUBE_VALUES_MAX (100 bytes each)
 * A list is read object by object, so only one object is in memory, whatever the size of the page.
 * Redirects are not followed. Timeouts also hold for slow transfers.
 */
#ifndef CHAOS_KUBE_H
#define CHAOS_KUBE_H

#include "lib/error.h"

#include <jansson.h>
#include <poll.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
	KUBE_RESPONSE_MAX = 8 * 1024 * 1024, /* etcd takes objects of 1.5 MiB */
	KUBE_LIST_MAX = 1024 * 1024 * 1024,
	KUBE_DEPTH_MAX = 128,
	KUBE_VALUES_MAX = 1000000,
	KUBE_PAGE = 500, /* objects in a page of a list */
};

/* --- where the server is and who we are ------------------------------------------------------- */

/* A command that prints credentials (client.authentication.k8s.io): exec.c. */
struct kube_exec {
	char *api_version, *command, *hint;
	char **args;  /* NULL-terminated, without the command itself; may be NULL */
	char **env;   /* NULL-terminated "NAME=VALUE"; may be NULL */
	bool cluster; /* give it the data of the cluster */
};

/* Strings are owned, NULL if not given. Data is preferred to a file, as by kubectl. */
struct kube_config {
	char *server; /* "https://10.96.0.1:443", without a / at the end */
	char *ns;     /* default namespace; never NULL after success */
	char *ca_file, *cert_file, *key_file;
	char *ca_data, *cert_data, *key_data; /* decoded: PEM */
	char *token;
	char *token_file; /* read for each request, since it changes; preferred to @token */
	char *user, *password;
	char *tls_name; /* the name in the server's certificate, if not the address */
	char *proxy;	/* "": none; NULL: from the environment */
	bool insecure;	/* don't verify the server's certificate */
	struct kube_exec *exec;
};

/*
 * The configuration inside a pod: KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT, and the
 * files token, ca.crt and namespace (optional: "default") in @root; NULL:
 * /var/run/secrets/kubernetes.io/serviceaccount. -ENOENT: not inside a pod, with a message.
 */
int kube_config__in_cluster(const char *root, struct kube_config *ret, struct error *err);

/*
 * Read a kubeconfig. @path NULL: the first file of $KUBECONFIG that exists, else ~/.kube/config.
 * @context NULL: its current-context. Relative paths are relative to its directory. -ENOENT: no
 * such file; -EINVAL: "FILE:LINE:COL: message", with the nearest name if a context, cluster or user
 * is missing. Unknown keys are ignored, as by kubectl. No command is run and no server is
 * contacted.
 */
int kube_config__load(const char *path, const char *context, struct kube_config *ret,
		      struct error *err);
/* The same for a text. @path is for messages and for relative paths. No I/O. */
int kube_config__parse(const char *path, const char *text, size_t len, const char *context,
		       struct kube_config *ret, struct error *err);
/* Frees everything and overwrites secrets. A zeroed @c is fine, and so is a second call. */
void kube_config__reset(struct kube_config *c);

/* --- the client ------------------------------------------------------------------------------- */

struct kube;

/*
 * @c is borrowed until kube__close(), and gets the credentials that its `exec` command prints. Does
 * not contact the server. -EINVAL with a message: the server is not an http(s) URL, or the command
 * fails.
 */
int kube__open(struct kube_config *c, struct kube **ret, struct error *err);
/* Ends all requests and watches without calling their functions. NULL is fine. */
void kube__close(struct kube *k);

static inline void cleanup_kube(struct kube **k)
{
	kube__close(*k);
}

/* Call @fn for each answer to a request, with the status of HTTP, or 0 if there is no answer. */
void kube__count_responses(struct kube *k, void (*fn)(void *arg, int status), void *arg);

/*
 * Wait for the network or for one of @fds, until the CLOCK_MONOTONIC instant @until_ns, then call
 * the functions that are due. @fds[].revents are set as by poll(), with POLLHUP and POLLERR.
 * Returns how many of @fds have events; 0 after a timeout, a callback or a signal; or a negative
 * errno. It may return early.
 */
int kube__wait(struct kube *k, struct pollfd *fds, size_t n_fds, int64_t until_ns);

/* --- one request ------------------------------------------------------------------------------ */

struct kube_response {
	int status;	    /* of HTTP; 0: no answer */
	int error;	    /* why there is no answer: -ECONNREFUSED, -ETIMEDOUT...; else 0 */
	const json_t *body; /* NULL: empty, not JSON, incomplete, or above the limits */
	const char *text;   /* the first 4 KiB of an answer that is not JSON; else NULL */
	char message[256];  /* a message: Status.message or libcurl's; "" on success */
};

typedef void kube_done_fn(void *arg, const struct kube_response *a);

struct kube_request {
	const char *method; /* "GET", "POST", "PUT", "PATCH", "DELETE" */
	/* with the query, URL-encoded: blanks and control characters are refused */
	const char *path;
	const char *content_type; /* of the body; NULL: application/json */
	const json_t *body;	  /* NULL: none; written out before kube__request() returns */
	int64_t timeout_ns;	  /* of the whole request; 0: 30 s */
	kube_done_fn *done;
	void *arg;
};

/*
 * Send a request. It succeeds with a 2xx status and a body. An answer that is incomplete, too long
 * or not JSON has its status, @body NULL and a message in @why. After 429 and 503 with Retry-After
 * (the server did nothing) it is sent again if the timeout allows. Nothing else is repeated,
 * except that libcurl sends a request again if a persistent connection was closed before. A request
 * that timed out may have been executed.
 *
 * 0: @done is called exactly once, later, inside kube__wait(), unless the request is cancelled;
 * -EINVAL: bad path or method.
 */
int kube__request(struct kube *k, const struct kube_request *r);
/* Forget the requests with this @arg. The server may still execute them. */
void kube__cancel(struct kube *k, const void *arg);

/*
 * Send a request and wait for the answer, for programs with nothing else to do. Watches continue
 * meanwhile. @r->done and @r->arg are not used. @ret_body (may be NULL): to be json_decref()ed.
 * @ret->body and @ret->text are NULL. Returns 0 for a 2xx status with JSON, -ENOENT for 404,
 * -EEXIST for 409 to a POST, -ESTALE for other 409 and 410, -EACCES for 401 and 403, -EINVAL for
 * other 4xx, its `error` without an answer, -EPROTO for all else. -EINTR: @wake_fd (-1: none) has
 * become readable.
 */
int kube__call(struct kube *k, const struct kube_request *r, int wake_fd, struct kube_response *ret,
	       json_t **ret_body);

/* --- watches ---------------------------------------------------------------------------------- */

struct kube_watch;

enum kube_event {
	KUBE_UPDATED, /* @obj exists with this content; may be repeated without a change */
	KUBE_DELETED, /* @obj was deleted; it may have only metadata.namespace, name and uid */
	KUBE_SYNCED,  /* all objects are known: after a list, and when contact is back */
	/* no contact or no permission, with the reason in @words; it tries again */
	KUBE_DISCONNECTED,
};

/* @obj is NULL except for PUT and GONE; @words is NULL except for LOST. */
typedef void kube_event_fn(void *arg, enum kube_event ev, const json_t *obj, const char *words);

struct kube_watch_spec {
	const char *path;	    /* of the collection, no query: "/api/v1/pods" */
	const char *field_selector; /* NULL: none; encoded by the watch */
	const char *label_selector;
	unsigned int page; /* objects in a page; 0: KUBE_PAGE */
	/* the server ends a stream after this; 0: random, from 240 to 360 s */
	unsigned int timeout_s;
	kube_event_fn *event;
	void *arg;
};

/*
 * Watch a collection: list it in pages, then watch with bookmarks from the list's resourceVersion.
 * Strings are copied. Guarantees:
 * - Each @obj has a string metadata.name; namespace and uid may be absent. `kind` and `apiVersion`
 * are absent from most listed objects, as the server sends them.
 * - Changes of an object are reported in order. If contact was lost, only the last of several
 * changes may be reported.
 * - A deleted object is reported by GONE exactly once, also if it was deleted between two lists. An
 * object that was deleted and created again (another uid) is reported by GONE, then PUT.
 * - SYNCED follows each complete list (after GONE for its missing objects), and LOST.
 * - LOST is reported once for each outage, and again when the reason changes. 403 and 404 (no
 * permission, no CRD yet) are LOST, too, and tried again after 5 ... 10 s; other errors after a
 * random time up to 0.2 s, doubled with each failure up to 30 s. Retry-After of 429 and 503 is
 * respected (at most 60 s).
 * - A stream that the server ends is opened again at once from the last version. 410 (status or
 * event) causes a new list. A silent connection is given up after timeout_s + 15 s, and after about
 * 30 s if the other end does not answer TCP.
 * Nothing is called before kube__wait(). -EINVAL: bad path.
 */
int kube__watch(struct kube *k, const struct kube_watch_spec *s, struct kube_watch **ret);
/* End the watch. Its function is not called any more, not even for data that is there. */
void kube_watch__stop(struct kube_watch *w);
/* True after SYNCED until LOST. */
bool kube_watch__synced(const struct kube_watch *w);

/* --- time ------------------------------------------------------------------------------------- */

/*
 * The difference of our CLOCK_REALTIME to the server's, in ns, is between @ret_lo_ns and
 * @ret_hi_ns. It comes from the Date headers of all answers: each has whole seconds, so it limits
 * the difference to one second plus the round trip. The limits are intersected, and widen by 100
 * ppm of their age. After a step of either clock the measurement starts again. False: no answer
 * yet.
 */
bool kube__clock(const struct kube *k, int64_t *ret_lo_ns, int64_t *ret_hi_ns);

#endif
