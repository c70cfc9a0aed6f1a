/* SPDX-License-Identifier: GPL-2.0-only */
/* etcd.h: requests to the JSON gateway of etcd, for a user who may have to log in. */
#ifndef CHAOS_SYSTEMS_ETCD_H
#define CHAOS_SYSTEMS_ETCD_H

#include "systems/store.h"
#include "systems/transport/http.h"

/*
 * As http__request(), for @path below the URL @base, until the deadline of @s. With a user, it
 * sends the token that the stores share, and logs in if there is none or it has expired. Returns
 * -EACCES if the server rejects the credentials.
 */
int etcd__post(const struct store *s, struct http *h, const char *base, const char *path,
	       const char *json);

#endif
