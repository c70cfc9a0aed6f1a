/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * instance.h: an instance is one network namespace of an endpoint, in which probes and clients run.
 * Most endpoints have a single instance, which has the name of the endpoint. If an endpoint
 * consists of several pods, containers or namespaces, each is an instance named ENDPOINT/POD. A pod
 * that comes back under the same name is the same instance, even in a new namespace.
 *
 * A members file supplies the names of the instances. Pods on other nodes are instances too, but
 * have no namespace on this host. In JSON, an instance is called a "place".
 */
#ifndef CHAOS_OBSERVE_INSTANCE_H
#define CHAOS_OBSERVE_INSTANCE_H

#include "inject/selection/selection.h"
#include "lib/os/netns.h"
#include "record/journal.h"

enum { RATE_SLOTS = 11 }; /* samples 100 ms apart, which span one second */

/* A ring of cumulative operation counts. */
struct rate_samples {
	uint64_t acked[RATE_SLOTS], refused[RATE_SLOTS], failed[RATE_SLOTS];
};

struct instances;

/* Its address stays valid until instances__free(). */
struct instance {
	char *name;
	const struct instances *set;
	const struct lab *lab; /* NULL unless it is a lab node */
	size_t endpoint;       /* index into the experiment's endpoints */
	bool remote;	       /* it is on another node or machine */
	int netns_fd;	       /* -1 while it has no namespace on this host */
	struct netns_id netns;
	unsigned int generation; /* changes with the namespace and with its first address */
	char ip[46];		 /* of its server; empty if unknown */
	char outside_ip[46];	 /* for other namespaces, if that is not @ip; otherwise empty */
	bool on_localhost;	 /* 127.0.0.1 is as good as @ip in its own namespace */
	uint16_t only_port;	 /* see struct listen_addresses */
	bool addressless; /* @ip is a loopback address until the namespace gets another one */
	bool exited;	  /* a command of the lab node has exited */
	bool seen;	  /* found by the current instances__update() */
	struct rate_samples rate;     /* of its clients */
	struct chaos_traffic traffic; /* counters at the end of the last bin */
};

/*
 * Creates an instance for each namespace or pod that @sel matches now. The arguments are borrowed.
 */
struct instances *instances__new(const struct selection *sel, struct journal *journal);
void instances__free(struct instances *set);
/*
 * Brings the instances in line with the selection, and records those that joined or left. Returns
 * true if anything has changed.
 */
bool instances__update(struct instances *set);
/* Changes when the name of an endpoint gets a new address, which only new processes see. */
unsigned int instances__names_generation(const struct instances *set);
/* Returns true if @text refers to some endpoint; see endpoint__is_named_in(). */
bool instances__are_named_in(const struct instances *set, const char *text);
/* Returns true if an instance has no address yet, so that a new address calls for an update. */
bool instances__lack_address(const struct instances *set);

/* Instance number @i, ordered by endpoint and name, or NULL after the last one. */
struct instance *instances__at(const struct instances *set, size_t i);
/*
 * The instance of endpoint @name that follows @after, or the first if @after is NULL. Returns NULL
 * after the last one.
 */
struct instance *instances__next(const struct instances *set, const char *name,
				 const struct instance *after);
/*
 * The first instance of endpoint @name that has a namespace or an address. If there is none,
 * returns NULL and reports an error at @pos.
 */
const struct instance *instances__first_usable(const struct instances *set, const char *name,
					       const struct pos *pos, struct error *err);
/* The number of instances of endpoint @name that have a namespace or an address. */
size_t instances__count_usable(const struct instances *set, const char *name);
/* As instances__first_usable(), for a workload @w that takes one. Warns if there are more. */
const struct instance *instances__only_used(const struct instances *set, const struct workload *w,
					    const char *name, struct error *err);
/*
 * Returns true if @endpoint may have no instance here at times: it consists of pods, or of several
 * instances.
 */
bool instances__may_be_absent(const struct instances *set, const char *endpoint);
/*
 * The address at which @from reaches endpoint @name. Returns NULL, with the reason in @err unless
 * that is NULL, if the endpoint does not have exactly one.
 */
const char *instance__address_of(const struct instance *from, const char *name, struct error *err);
/*
 * The namespace in which the probes and clients of @p run, or -1. For an endpoint that is only an
 * address, it is the namespace of chaos itself.
 */
int instance__worker_netns(const struct instance *p);
/* The DNS name of an endpoint that is one `host`, or NULL. */
const char *instance__host(const struct instance *p);
/* The port of an endpoint that is an address with one port, as in "db:6380"; otherwise 0. */
uint16_t instance__port(const struct instance *p);
/* The number of ports of @p, from *@ret_first on, that no fault affects. It is usually 0. */
uint16_t instance__exempt_ports(const struct instance *p, uint16_t *ret_first);
/* The "places" of the "run" event. */
json_t *instances__json(const struct instances *set);

#endif
