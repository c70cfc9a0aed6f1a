/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * loop.h: all HTTP clients of a place in one thread, which is an epoll loop with timers. loop.c
 * decides when a client does what; http.c sends its requests.
 */
#ifndef CHAOS_WORKLOAD_LOOP_H
#define CHAOS_WORKLOAD_LOOP_H

#include "lib/heap.h"
#include "observe/workload/state.h"

#include <curl/curl.h>

/* A client of a loop. */
struct loop_client {
	struct client *c;
	struct operation op;
	int64_t due_ns;
	enum { LOOP_IDLE, LOOP_WAITING, LOOP_IN_FLIGHT } state;
	int64_t key;
	long status;	/* HTTP status of the answer; 0: none */
	bool connected; /* this attempt made a new connection, or tried to */

	CURL *easy;
	CURLSH *share; /* keeps its connection */
	struct curl_slist *headers;
	char *url, *body;   /* with the key of this attempt */
	unsigned int tries; /* how often libcurl tried to send the request */
};

struct loop {
	struct load *load;
	struct client_place *place;
	int epoll_fd;
	bool stopping; /* only wait for the attempts in flight */
	struct loop_client *clients;
	size_t n;
	size_t in_flight;
	struct heap timers; /* one for each client; the last one is libcurl's */
	CURLM *multi;
};

/* The clients at place @p, until its worker must stop and no attempt is in flight. */
void loop__serve(struct load *l, struct client_place *p);
/* The attempt in flight has ended: @lc->op.answer is set. */
void loop__answered(struct loop *lp, struct loop_client *lc);

/* --- http.c ----------------------------------------------------------------------------------- */

void http__open(struct loop *lp);
void http__close(struct loop *lp);
/* Begin an attempt. loop__answered() may be called before it returns. */
void http__begin(struct loop *lp, struct loop_client *lc);
/*
 * End the transfer of @lc. False: nothing of the request was sent. If the timeout has passed,
 * loop.c calls it, and loop__answered() is not called here.
 */
bool http__end(struct loop *lp, struct loop_client *lc);
/* The descriptor @fd is ready for @events of epoll; CURL_SOCKET_TIMEOUT: libcurl's timer is due. */
void http__ready(struct loop *lp, curl_socket_t fd, uint32_t events);

#endif
