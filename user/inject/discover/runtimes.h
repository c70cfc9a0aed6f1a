/* SPDX-License-Identifier: GPL-2.0-only */
/* runtimes.h: names and labels of containers and pods, from the files of container runtimes. */
#ifndef CHAOS_DISCOVER_RUNTIMES_H
#define CHAOS_DISCOVER_RUNTIMES_H

#include "inject/discover/builder.h"

#include <jansson.h>

void runtimes__describe(struct snapshot_builder *builder);

/* The parsers, exposed for fuzzing. They ignore NULL and JSON of another shape. */
void runtimes__parse_config(struct snapshot_builder *builder, struct discover_container *c,
			    json_t *j);
void runtimes__parse_docker(struct snapshot_builder *builder, struct discover_container *c,
			    json_t *j);
void runtimes__parse_podman(struct snapshot_builder *builder, json_t *list);
/* Returns false if one of podman's containers or pods is not in this BoltDB file. */
bool runtimes__parse_boltdb(struct snapshot_builder *builder, const char *db, size_t len);
/* Parses the name of a directory in /var/log/pods, in place. */
void runtimes__parse_log_dir(struct snapshot_builder *builder, char *directory);
/* Sets the name of the container of the conmon @p, and its entry in @bundles. */
void runtimes__parse_conmon(struct snapshot_builder *builder, const struct discover_process *p,
			    const char **bundles);
/* Returns Docker's data directory, or NULL if daemon.json does not set it. */
const char *runtimes__docker_root(struct snapshot_builder *builder, const json_t *daemon);

#endif
