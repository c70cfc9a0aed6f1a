/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * records.h: the records of the machines in the coordinator's run directory. machines/N.jsonl is
 * the record of machine N as far as it has arrived. machines/index.json is
 *
 *   {machines [{name, id, clock_offset_ns, clock_epsilon_ns, complete}], workloads [NAME], end {...}}
 *
 * where id names the record on the machine, and "end" is that of record__merge_coordinated(). The
 * index exists before the first fault begins, so the records can be fetched and merged even if the
 * coordinator is killed.
 */
#ifndef CHAOS_RUN_REMOTE_RECORDS_H
#define CHAOS_RUN_REMOTE_RECORDS_H

#include "lib/error.h"

#include <jansson.h>

int records__write_index(const char *dir, const json_t *index, struct error *err);
/* Creates the file for machine number @i, and returns its descriptor. */
int records__create(const char *dir, size_t i, struct error *err);
/* Appends the data of a "record" message to @fd. */
int records__append(int fd, const json_t *message, struct error *err);
/* Stores the data of an "output" message as workloads/@workload.log. */
int records__write_output(const char *dir, const char *workload, const json_t *message,
			  struct error *err);
/* Replaces events.jsonl by the merged records. It parses them, so call it in a sandbox. */
int records__merge(const char *dir, struct error *err);
/*
 * Fetches the records that are not complete, with the output of commands, and removes them from
 * their machines. Goes on after a failure; @err then has a line for each machine. Returns -EINVAL if
 * @dir has no index, or if its run is in progress.
 */
int records__fetch(const char *dir, struct error *err);

#endif
