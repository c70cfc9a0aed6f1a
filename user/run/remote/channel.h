/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * channel.h: messages over a byte stream, one JSON object on each line, with its kind in "type".
 * No call blocks except channel__drain(). The peer is not trusted: the size of a message is
 * bounded, and a line that is not a message is an error.
 */
#ifndef CHAOS_RUN_REMOTE_CHANNEL_H
#define CHAOS_RUN_REMOTE_CHANNEL_H

#include <jansson.h>
#include <poll.h>
#include <stddef.h>
#include <stdint.h>

enum {
	CHANNEL_LINE_MAX = 8 << 20,
	/* A sender of bulk data waits while so much is unsent, so that messages are not delayed. */
	CHANNEL_BACKLOG = 128 << 10,
	CHANNEL_FDS = 2,
};

struct channel;

/* Takes ownership of both descriptors, which may be the same. The caller must ignore SIGPIPE. */
struct channel *channel__new(int in_fd, int out_fd);
/* Discards what is unsent. Accepts NULL. */
void channel__free(struct channel *c);

/* Queues @fields, of which it takes ownership and which may be NULL, as a message of @type. */
void channel__send(struct channel *c, const char *type, json_t *fields);
/* Queues @n bytes that are not a message. */
void channel__write(struct channel *c, const void *data, size_t n);
/* Writes as much as the peer accepts, and returns the number of bytes that remain. */
size_t channel__flush(struct channel *c);
/* Waits until all is written, or the peer has accepted nothing for @timeout_ms. */
void channel__drain(struct channel *c, int timeout_ms);

/*
 * Returns 1 and the next line without its newline, valid until the next call; 0 if none is complete
 * yet; -EPIPE at the end of the stream; or -EMSGSIZE.
 */
int channel__line(struct channel *c, const char **ret);
/* The same for a message, which is a new reference. Also fails with -EBADMSG. */
int channel__receive(struct channel *c, json_t **ret);
/*
 * When bytes last arrived (CLOCK_MONOTONIC), or 0. They show that the peer is alive, since a large
 * message may take long on a slow link.
 */
int64_t channel__last_read(const struct channel *c);
/* Fills in what poll() must wait for. Returns true if a line can be read without waiting. */
bool channel__poll_fds(const struct channel *c, struct pollfd ret[CHANNEL_FDS]);

bool message__is(const json_t *message, const char *type);

#endif
