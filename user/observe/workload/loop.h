/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * loop.h: runs all HTTP clients of an instance in one thread, as an epoll loop with timers. loop.c
 * schedules the attempts, and http.c sends the requests.
 */
#ifndef CHAOS_WORKLOAD_LOOP_H
#define CHAOS_WORKLOAD_LOOP_H

#include "lib/algo/heap.h"
#include "observe/workload/pool.h"
#include "lib/text.h"
#include "observe/workload/operation.h"
#include "systems/transport/http.h"

#include <curl/curl.h>

struct pattern;

struct loop_client {
	struct http_loop *loop;
	struct load_client *c;
	struct operation op;
	int64_t due_ns;
	enum { LOOP_IDLE, LOOP_WAITING, LOOP_IN_FLIGHT } state;
	int64_t key;
	long status;	     /* HTTP status of the response; 0: none */
	bool new_connection; /* this attempt made a new connection, or tried to */

	CURL *easy;
	CURLSH *share; /* holds its connection cache */
	struct curl_slist *headers;
	struct text body;     /* of the request */
	struct text response; /* the start of its body, if that is checked */
	bool in_headers;      /* the status line has arrived, but not the end of the headers */
	int grpc_status;      /* -1: none */
	char grpc_message[80];
	/* The attempt may not open a connection; libcurl has tried to. See http_loop. */
	bool reuse_only, needs_connection;
	unsigned int tries; /* how often libcurl tried to send the request */
	int fd;		    /* its latest socket, or -1 */
	struct http_activity activity;
	bool crossed_close; /* see http__crossed_close() */
	struct loop_client *next_corked;
};

struct http_loop {
	struct load *load;
	struct load_worker *owner;
	int epoll_fd;
	bool stopping; /* no attempt is retried any more */
	struct client_pool pool;
	struct loop_client *clients; /* by slot */
	size_t n;		     /* those that were prepared */
	size_t in_flight;
	struct heap timers; /* by slot; the one at index pool.limit is libcurl's */
	CURLM *multi;
	/*
	 * See http__repeats_preface(). Each attempt then starts without prior knowledge, which
	 * works on an existing connection, and starts again with it if libcurl asks for a socket.
	 */
	bool repeats_preface;
	/*
	 * The family of the first connection, or 0. For a name with both, such as localhost, libcurl
	 * would open a second connection whenever the first fails or is slow, which looks like a retry.
	 */
	int family;
	bool has_received; /* libcurl has delivered a part of a body since this was cleared */
	struct loop_client *corked; /* a list of those whose request is held back by TCP_CORK */
	struct pattern *ok;	    /* for the body, unless it depends on the request; or NULL */
};

/* Run the clients of @p until it is told to stop and no attempt is in flight. */
void loop__serve(struct load *l, struct load_worker *p);
/* Complete the attempt in flight, whose result is in @lc->op.response. */
void loop__complete(struct http_loop *lp, struct loop_client *lc);

/* --- http.c ----------------------------------------------------------------------------------- */

void http__open(struct http_loop *lp);
/* Prepare a new client. */
void http__add(struct http_loop *lp, struct loop_client *lc);
void http__close(struct http_loop *lp);
/* Start an attempt. loop__complete() may be called before this returns. */
void http__begin(struct http_loop *lp, struct loop_client *lc);
/*
 * Abort the transfer of @lc and close its connection, without calling loop__complete(). Returns
 * false if no part of the request was sent.
 */
bool http__abort(struct http_loop *lp, struct loop_client *lc);
/* The descriptor @fd is ready for @events of epoll; CURL_SOCKET_TIMEOUT: libcurl's timer is due. */
void http__ready(struct http_loop *lp, curl_socket_t fd, uint32_t events);

#endif
