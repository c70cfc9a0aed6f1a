/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * members.h: tells each machine what the selectors match on the others. Each machine takes an
 * inventory of its own selectors, and the coordinator combines all inventories into one members
 * file (inject/selection/members_file.h) for each machine.
 */
#ifndef CHAOS_RUN_REMOTE_MEMBERS_H
#define CHAOS_RUN_REMOTE_MEMBERS_H

#include "inject/selection/selection.h"

#include <jansson.h>

/*
 * On a machine: returns {addresses, ssh, endpoints {NAME: [for each selector [{netns, own,
 * addresses, lengths, bridges, listening}]]}}. @ssh_connection is $SSH_CONNECTION, or NULL.
 */
json_t *inventory__take(const struct selection *sel, const char *ssh_connection);
/* Returns the current `addresses` of that inventory. A floating address changes them. */
json_t *inventory__addresses(const char *ssh_connection);
/* In the coordinator: replaces them, and keeps those of the start as `first_addresses`. */
void inventory__set_addresses(json_t *inventory, json_t *addresses);

/*
 * @inventories has the untrusted inventory of each machine by its name. Returns the members of the
 * run, in which each instance has its "node", or -EINVAL if two machines cannot be told apart.
 */
int members__combine(const struct experiment *e, const json_t *inventories, json_t **ret,
		     struct error *err);
/* Returns the members file of @machine. */
json_t *members__for(const json_t *members, const char *machine);

#endif
