/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * services.h: groups the processes of a snapshot into services as a user would name them: Compose
 * services, containers, pods, named namespaces, systemd units, and programs.
 */
#ifndef CHAOS_CLI_INIT_SERVICES_H
#define CHAOS_CLI_INIT_SERVICES_H

#include "inject/discover/discover.h"
#include "spec/options/reader.h"

enum { SERVICE_PORTS_MAX = 8, REMOTE_SERVICES_MAX = 64 };

/* A server that is recognized by its program or its port, and is not the application itself. */
struct known_server {
	const char *name;  /* display name: "PostgreSQL" */
	const char *comms; /* separated by spaces */
	uint16_t port;
	const char *workload; /* `system` and `check` of clients that need no login, or NULL */
};

struct app_service {
	char name[NAME_MAX_LEN + 1];	  /* valid and unique as the name of an endpoint */
	char base[40];			  /* @name without the suffix that makes it unique */
	char *selector;			  /* in the syntax of the command line */
	const struct known_server *known; /* or NULL */
	uint32_t netns;			  /* of its first process; index in the snapshot */
	bool own_netns;			  /* it has that namespace to itself */
	bool replicated;		  /* it has several namespaces */
	bool proxy; /* its program is a reverse proxy, which may serve several applications */
	bool own; /* set by the survey: it is the application itself, not a server that this calls */
	bool outside; /* it is known only as the other end of a call; see app_services__add_server() */
	char ip[46];			   /* of its server, as seen from this machine */
	uint16_t ports[SERVICE_PORTS_MAX]; /* TCP ports that it listens on */
	size_t n_ports;
};

struct app_services {
	const struct snapshot *s; /* borrowed; loaded with SNAPSHOT_SOCKETS or more */
	struct app_service *v;
	size_t n, n_remote;		 /* all; those that are only an address */
	struct app_service **of_process; /* for each process of the snapshot; NULL: none */
};

/*
 * Finds the services that the @n @selectors match, or without any, all but the machine's own
 * daemons. Returns a negative errno with a message if a selector is invalid or matches nothing.
 */
int app_services__find(const struct snapshot *s, const char *const *selectors, size_t n,
		       struct app_services *ret, struct error *err);
void app_services__reset(struct app_services *all);
/* Names the services again, so that those with @keep set need to differ only from each other. */
void app_services__rename(struct app_services *all, const bool *keep);

bool app_service__listens_on(const struct app_service *x, uint16_t port);
bool app_services__listens_on_unix(const struct app_services *all, const struct app_service *x);
/* The service that socket @socket of namespace @netns belongs to, or NULL. */
struct app_service *app_services__owner(const struct app_services *all, uint32_t netns,
					size_t socket);
/* The service that a client in @netns reaches at the address and port; NULL if none or several fit. */
struct app_service *app_services__server(const struct app_services *all, uint32_t netns,
					 uint8_t family, const uint8_t addr[16], uint16_t port);
/* Returns whether docker-proxy is in between, so that the packets to that service are its own. */
bool app_services__is_proxied(const struct app_services *all, uint32_t netns, uint8_t family,
			      const uint8_t addr[16], uint16_t port);
/*
 * Adds the server that app_services__server() has not found: a process that was not selected, or else
 * the address, as of another machine. Returns NULL for the machine's own daemons.
 */
struct app_service *app_services__add_server(struct app_services *all, uint32_t netns,
					     uint8_t family, const uint8_t addr[16], uint16_t port);
/* The service that has the namespace with this address to itself; NULL if none or several have it. */
struct app_service *app_services__at(const struct app_services *all, uint8_t family,
				     const uint8_t addr[16]);
/* Returns whether @addr belongs to the network namespace of chaos, and to no other. */
bool app_services__is_host(const struct app_services *all, uint8_t family, const uint8_t addr[16]);

/*
 * For a selector that was refused: returns the valid ones that @text may mean here, quoted for a
 * message, such as "`compose:shop/db#5432`" for ":5432" or "`compose:a/web` or `compose:b/web`" for
 * "web". The caller frees the text. Returns NULL if nothing fits.
 */
char *app_services__guess(const char *text);

#endif
