/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * internal.h: the parts of the client. A transfer is one HTTP exchange (transfer.c); requests
 * (request.c) and watches (watch.c) use transfers. libcurl must not be called from its own
 * callbacks. So callbacks only mark transfers to add or remove, and this is done after libcurl has
 * returned.
 */
#ifndef CHAOS_KUBE_INTERNAL_H
#define CHAOS_KUBE_INTERNAL_H

#include "k8s/client/frame.h"
#include "k8s/client/kube.h"
#include "k8s/client/skew.h"
#include "lib/backoff.h"

#include <curl/curl.h>

struct transfer;

struct kube {
	struct kube_config *config; /* borrowed */
	int64_t exec_until_ns; /* CLOCK_REALTIME: the credentials of config->exec expire then */
	int64_t exec_next_ns;  /* CLOCK_MONOTONIC: do not run the command again before */
	char *base;	       /* the first part of all URLs */
	char *host;	       /* "Host: ..." if it differs from base; else NULL */
	struct curl_slist *connect_to; /* in that case, the real address of the server */
	CURLM *multi;
	struct transfer *transfers;
	struct kube_watch *watches;
	struct skew skew;
	struct rng rng;
	bool inside;				 /* libcurl is running: don't call it */
	void (*answered)(void *arg, int status); /* of kube__count_answers(), may be NULL */
	void *answered_arg;
};

struct transfer_call {
	char method[16];
	char *path, *content_type, *body; /* owned */
	int64_t timeout_ns;		  /* of the whole exchange */
	int64_t answer_ns;		  /* timeout for the status line; 0: none */
};

struct transfer {
	struct transfer *next;
	struct kube *k;
	struct transfer_call call;
	int64_t due_ns; /* do not begin before this time */
	int64_t sent_ns;
	bool dead;  /* to be freed when libcurl has returned */
	CURL *easy; /* NULL: not begun */
	struct curl_slist *headers;

	/* the answer so far */
	int status; /* 0: none yet */
	struct text body;
	int error;		/* what took() returned */
	int64_t retry_after_ns; /* 0: the server has sent none */
	int no_answer;		/* why there is none: a negative errno */
	char words[CURL_ERROR_SIZE];

	/* functions of the owner, may be NULL */
	void (*begins)(struct transfer *t); /* the status line was received */
	int (*took)(
		struct transfer *t, const char *data,
		size_t n); /* data of an answer with status 200; NULL: it is collected in @body */
	void (*done)(struct transfer *t,
		     CURLcode code); /* the exchange has ended; @t is freed afterwards */
	void *owner;

	/* of a request: request.c */
	kube_done_fn *tell; /* NULL: it is of a watch */
	void *arg;
	int64_t deadline_ns; /* no further attempt after it */
};

/* Takes over the strings of @call. */
struct transfer *transfer__new(struct kube *k, const struct transfer_call *call);
/* Cancel the transfer: none of its functions is called any more. NULL is fine. */
void transfer__forget(struct transfer *t);

/* Start due transfers, end late ones and free cancelled ones. Not from inside libcurl. */
void transfers__begin(struct kube *k, int64_t now_ns);
void transfers__reap(struct kube *k);
/* When transfers__begin() has something to do, at most @ns. */
int64_t transfers__next(const struct kube *k, int64_t ns);

/* The result as a message; "" on success. @ret_body: its JSON (new reference), or NULL. */
void transfer__words(const struct transfer *t, CURLcode code, json_t **ret_body, char *buf,
		     size_t size);

bool path_is_fine(const char *path);

/* Get credentials from the command, if there is one and they are over, or refused (@again). */
int kube__credentials(struct kube *k, bool again, struct error *err);

#define KUBE_EXEC_LIMIT_NS (60 * NS_PER_S)

/*
 * Run the command of @c->exec for at most @limit_ns, and store token, certificate and key in @c.
 * @ret_expires_ns: CLOCK_REALTIME, INT64_MAX if it does not expire. Blocks. -EINVAL with a message.
 */
int kube_exec__run(struct kube_config *c, int64_t limit_ns, int64_t *ret_expires_ns,
		   struct error *err);
/* The same for what the command has printed: an ExecCredential. */
int kube_exec__parse(const char *text, size_t len, struct kube_config *c, int64_t *ret_expires_ns,
		     struct error *err);

void watches__begin(struct kube *k, int64_t now_ns);
int64_t watches__next(const struct kube *k, int64_t ns);
void watches__free(struct kube *k);

#endif
