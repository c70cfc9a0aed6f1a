/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * place.h: a place is one network namespace of an endpoint; probes and clients run in it. Most
 * endpoints have one place, with the endpoint's name. If an endpoint is several pods, containers or
 * namespaces, each is a place called ENDPOINT/POD. A pod that comes back under the same name is the
 * same place, also in a new namespace.
 *
 * With a members' file, that file names the places. Pods on other nodes are places too, without a
 * namespace here.
 */
#ifndef CHAOS_PLACE_H
#define CHAOS_PLACE_H

#include "inject/datapath/dataplane.h"
#include "lib/netns.h"

#include <jansson.h>

struct run;

enum { RATE_SLOTS = 11 }; /* counts of the last second, at 100 ms each */

struct rate {
	uint64_t acked[RATE_SLOTS], failed[RATE_SLOTS];
};

struct place {
	char *name;
	const char *node; /* name in the lab; NULL: it is not a node of a lab */
	size_t endpoint;  /* index into the experiment's endpoints */
	bool elsewhere;	  /* a pod of another node */
	int netns_fd;	  /* -1: it has no namespace on this machine now */
	struct netns_id netns;
	unsigned int generation; /* changes with the namespace and with its first address */
	char ip[46];		 /* of its server; "": not known */
	bool addressless;	 /* @ip is a loopback address until the namespace has another one */
	bool exited;		 /* a command of the lab's node has ended */
	bool seen;		 /* found in the present comparison (place.c) */
	struct rate rate;
	struct chaos_traffic traffic; /* at the end of the last bin */
};

/* Make the places that the selectors match now. */
void run_places__open(struct run *run);
/* Match the places again, and record what joined or left. True: something has changed. */
bool run_places__follow(struct run *run);
/* Some place has no address yet: call run_places__follow() when an address was added. */
bool run_places__lack_address(const struct run *run);
void run_places__free(struct run *run);

/* The next place of endpoint @name after @after (NULL: the first one); NULL: there are no more. */
struct place *run_places__of(const struct run *run, const char *name, const struct place *after);
/* For the run event. */
json_t *run_places__json(const struct run *run);

#endif
