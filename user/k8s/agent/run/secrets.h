/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * secrets.h: reads the Secrets that an experiment refers to, and keeps them in memory only. The
 * agents' service account needs an RBAC rule for each of them.
 */
#ifndef CHAOS_K8S_AGENT_RUN_SECRETS_H
#define CHAOS_K8S_AGENT_RUN_SECRETS_H

#include "k8s/agent/run/run_object.h"

struct secret_cache;

/* Borrows @object. */
struct secret_cache *secret_cache__new(struct run_object *object);
void secret_cache__free(struct secret_cache *s);

/* Returns true if all values are cached. Otherwise it requests the next missing Secret. */
bool secret_cache__sync(struct secret_cache *s);
/* {"SECRET/KEY": value}, borrowed; NULL if the experiment uses no Secrets. */
const json_t *secret_cache__values(const struct secret_cache *s);

#endif
