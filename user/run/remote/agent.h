/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * agent.h: `chaos agent --stdio`, the other end of a connection (connection.h). It runs the part of
 * one machine in a child process, which is the same run as on a node of a cluster, and streams its
 * status and its record. The messages, in their order:
 *
 *   coordinator                      agent
 *                                    hello {version}
 *   prepare {id, machine, package}   inventory {...}          the selectors have matched
 *   members {...}                    ready                    all is attached, and the servers respond
 *   ping                             pong {monotonic_ns, realtime_ns}
 *   start {...}                      status, log, record {data}
 *                                    recorded {monotonic_ns}  the record has been sent up to then
 *   view {final, reads, lock, ...}                            also the coordinator's heartbeat
 *   moved {endpoints}                addresses {addresses}    when those of a machine change
 *                                    final {stage}            it has completed an enum final_stage
 *                                    lock {ticket}, unlock    around the final read of a queue
 *                                    read {workload, result}  of the final reads
 *                                    output {workload, data}  of a command, before "ended"
 *   stop                             ended {exit, error, faults, impairment}
 *   remove                                                    the record has arrived
 *
 * "ended" can come at any time. In place of "members", "check" changes nothing and ends with
 * {description}. In place of "prepare", "fetch" {id} sends a record that was left behind, and
 * "execute" {argv} runs a command of chaos and ends with its {stdout, stderr}.
 *
 * If the coordinator is silent for LEASE_S or the connection ends, the run ends. Its record then
 * stays in AGENT_DIR_PREFIX + id.
 */
#ifndef CHAOS_RUN_REMOTE_AGENT_H
#define CHAOS_RUN_REMOTE_AGENT_H

#include "inject/selection/plan.h"

/* Unlike /tmp and /run, /var/tmp survives a reboot. */
#define AGENT_DIR_PREFIX "/var/tmp/chaos-record-"

struct ssh_agent_options {
	const char *ssh_connection; /* $SSH_CONNECTION of the session, or NULL */
	bool temporary;		    /* the executable is a copy in a directory of its own */
	/* Checks what needs no plan. Returns nonzero with a message if @e cannot run here. */
	int (*precheck)(const struct experiment *e, struct error *err);
	/* Returns what `chaos check` shows about this machine. */
	json_t *(*describe)(const struct plan *p);
	const _Atomic int *stop; /* as in struct run_options */
	int wake_fd;
};

/* Serves one coordinator on the standard input and output. */
void ssh_agent__serve(const struct ssh_agent_options *opts);
/*
 * Removes the directories of this user that no agent uses and that have no record to fetch. Calls
 * @report for each of them, and for each unused one that stays.
 */
void ssh_agent__clear(void (*report)(const char *path, bool removed));

#endif
