/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * connection.h: the transport to the agent of one machine (agent.h). For another machine it is the
 * user's ssh(1), or the command in $CHAOS_SSH_COMMAND. A shell script there starts the agent, with
 * `sudo -n` unless the user is root. If the same version of chaos is not installed, the script
 * first receives this executable through the same connection. For MACHINE_LOCAL the agent is a
 * child process.
 *
 * Control characters in the strings of received messages are replaced, so that a machine cannot
 * send commands to the user's terminal.
 */
#ifndef CHAOS_RUN_REMOTE_CONNECTION_H
#define CHAOS_RUN_REMOTE_CONNECTION_H

#include "lib/error.h"
#include "run/remote/channel.h"

#include <stdint.h>

/* How long a machine may be silent while no fault is active. */
#define CONNECTION_TIMEOUT_NS (60 * 1000000000LL)
enum { CONNECTION_FDS = CHANNEL_FDS + 1 };

struct connection;

/* Starts to connect to @machine, which is borrowed. The first message is the agent's "hello". */
int connection__open(const char *machine, struct connection **ret, struct error *err);
/* Ends the agent's input. With @wait, gives it a moment to clean up and exit. Accepts NULL. */
void connection__close(struct connection *c, bool wait);

/* As channel__send(). Only allowed after "hello". */
void connection__send(struct connection *c, const char *type, json_t *fields);
/*
 * Returns 1 and a new reference, or 0 if there is no message yet. An error is final. Its message
 * includes what ssh, sudo or the shell have printed, but not the name of the machine.
 */
int connection__receive(struct connection *c, json_t **ret, struct error *err);
/* Waits for the next message, for at most CONNECTION_TIMEOUT_NS of silence. Returns 0. */
int connection__await(struct connection *c, json_t **ret, struct error *err);
/* As channel__poll_fds(). */
bool connection__poll_fds(const struct connection *c, struct pollfd ret[CONNECTION_FDS]);
/* When data was last received, in CLOCK_MONOTONIC. */
int64_t connection__last_received(const struct connection *c);

#endif
