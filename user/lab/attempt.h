/* SPDX-License-Identifier: GPL-2.0-only */
/* attempt.h: one check whether a node is ready, by TCP, HTTP or a command, from inside the node. */
#ifndef CHAOS_LAB_ATTEMPT_H
#define CHAOS_LAB_ATTEMPT_H

#include "lab/internal.h"
#include "lib/clock.h"
#include "lib/os/worker.h"

#define ATTEMPT_EVERY_NS (20 * NS_PER_MS) /* from the end of one to the next */

enum { WHY_SIZE = 160 };

enum attempt_result { ATTEMPT_PENDING, ATTEMPT_YES, ATTEMPT_NO };

struct attempt {
	struct lab *lab;
	struct running_node *node;
	bool running;
	int64_t end_ns; /* CLOCK_MONOTONIC; without an answer until then, the node is not ready */
	struct worker worker; /* HTTP */
	char *asked;	      /* HTTP: shared with the worker, which writes @why there */
	char why[WHY_SIZE];   /* why the last attempt found it not ready */
};

void attempt__init(struct attempt *a, struct lab *lab, struct running_node *node);

/* Begin an attempt. Returns -EINVAL etc. with a message only if another attempt cannot help. */
int attempt__start(struct attempt *a, struct error *err);

/*
 * The state of the attempt. Any result except ATTEMPT_PENDING ends it. Blocks only if a server does
 * not answer to a TCP connection: for 20 ms at each of the node's addresses.
 */
enum attempt_result attempt__look(struct attempt *a);

void attempt__abort(struct attempt *a); /* does nothing if no attempt is running */

#endif
