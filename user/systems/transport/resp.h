/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * resp.h: a connection that speaks RESP, the Redis protocol. hiredis parses it, and conn.h enforces
 * the deadlines. A reply is limited in time, bytes and elements. Any error closes the connection,
 * so that a late reply is never mistaken for the reply to a later command.
 */
#ifndef CHAOS_SYSTEMS_RESP_H
#define CHAOS_SYSTEMS_RESP_H

#include "systems/role.h"
#include "systems/transport/conn.h"

#include <hiredis/hiredis.h>
#include <stdint.h>

struct resp {
	const char *ip; /* borrowed */
	uint16_t port;
	size_t max_bytes; /* of one reply */
	/* These are borrowed and may be NULL. Set them after resp__init(). */
	const struct tls_options *tls;
	const char *user, *password;

	struct conn conn;
	redisReader *reader;
	redisReplyObjectFunctions
		fn; /* the reader points to it, so a struct resp must not be moved */
	void *(*create_string)(const redisReadTask *task, char *text, size_t len);
	size_t elements_left; /* how many more elements the current reply may have */

	/*
	 * If set, this is called for each string in a nested array, and the reply holds NULL
	 * instead of the string, so that a long reply needs little memory. It returns false if
	 * there are too many.
	 */
	bool (*on_string)(void *arg, const char *text, size_t len);
	void *on_string_arg;
};

void resp__init(struct resp *c, const char *ip, uint16_t port, size_t max_bytes);
void resp__reset(struct resp *c); /* close the connection; it can be opened again */

/*
 * Connect if there is no connection, or if the server has closed it. Returns -EACCES if the server
 * rejects the credentials.
 */
int resp__open(struct resp *c, int64_t deadline_ns);
/*
 * Send the command @argv, which ends with NULL. @ret_sent says whether any part was sent, also on
 * failure.
 */
int resp__send(struct resp *c, const char **argv, int64_t deadline_ns, bool *ret_sent);
/*
 * Read the next reply. Returns -ECONNRESET if the connection was closed, -EPROTO if the data is not
 * RESP, and -EMSGSIZE if the reply exceeds a limit.
 */
int resp__receive(struct resp *c, int64_t deadline_ns, redisReply **ret);

/*
 * To use only the parser: resp__init(), resp__begin(), redisReaderFeed() on its reader,
 * resp__next() until -EAGAIN (it needs more bytes), resp__reset(). resp__next() has no limit on
 * bytes.
 */
void resp__begin(struct resp *c);
int resp__next(struct resp *c, redisReply **ret);

/* The state of a probe that speaks RESP. */
struct resp_probe {
	struct role_probe role;
	struct resp conn;
};
int resp_probe__open(void *state, struct error *err);
void resp_probe__close(void *state);
/*
 * Send one command, or two pipelined (@second may be NULL), and read the reply to the first.
 * Returns false with the error in @s.
 */
bool resp_probe__command(struct resp_probe *p, const char **first, const char **second,
			 int64_t deadline_ns, redisReply **ret, struct sample *s);

static inline void cleanup_reply(redisReply **r)
{
	if (*r)
		freeReplyObject(*r);
}
#define _cleanup_reply_ _cleanup_(cleanup_reply)

static inline bool reply__is_text(const redisReply *r)
{
	return r && (r->type == REDIS_REPLY_STRING || r->type == REDIS_REPLY_STATUS);
}

#endif
