/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * libnats.h: a connection to NATS, and requests to JetStream. It uses the C client of NATS, which
 * is loaded on demand.
 */
#ifndef CHAOS_SYSTEMS_LIBNATS_H
#define CHAOS_SYSTEMS_LIBNATS_H

#include "lib/cleanup.h"
#include "systems/library.h"
#include "systems/parsers.h"
#include "systems/store.h"

#include <nats/nats.h>

#define NATS_FUNCTIONS(X)                       \
	X(natsOptions_Create)                   \
	X(natsOptions_Destroy)                  \
	X(natsOptions_SetURL)                   \
	X(natsOptions_SetUserInfo)              \
	X(natsOptions_SetToken)                 \
	X(natsOptions_SetSecure)                \
	X(natsOptions_SetCATrustedCertificates) \
	X(natsOptions_LoadCertificatesChain)    \
	X(natsOptions_SkipServerVerification)   \
	X(natsOptions_SetTimeout)               \
	X(natsOptions_SetWriteDeadline)         \
	X(natsOptions_SetAllowReconnect)        \
	X(natsConnection_Connect)               \
	X(natsConnection_IsClosed)              \
	X(natsConnection_Destroy)               \
	X(natsConnection_RequestMsg)            \
	X(natsConnection_SubscribeSync)         \
	X(natsConnection_PublishRequestString)  \
	X(natsConnection_PublishString)         \
	X(natsSubscription_NextMsg)             \
	X(natsSubscription_Destroy)             \
	X(natsInbox_Create)                     \
	X(natsInbox_Destroy)                    \
	X(natsOptions_SetSendAsap)              \
	X(natsMsg_Create)                       \
	X(natsMsg_Destroy)                      \
	X(natsMsg_GetSubject)                   \
	X(natsMsg_GetReply)                     \
	X(natsMsg_GetData)                      \
	X(natsMsg_GetDataLength)                \
	X(natsMsgHeader_Set)                    \
	X(natsMsgHeader_Get)                    \
	X(nats_GetLastError)                    \
	X(natsStatus_GetText)

LIBRARY_DECLARE(nats, NATS_FUNCTIONS)

#define NATS_SUBJECT_SIZE 512

enum { NO_CONSUMER = 10014, NO_STREAM = 10059 }; /* error codes of the API */

struct nats_store {
	struct store store;
	natsConnection *conn; /* NULL = none */
	/* For nats__receive(); NULL until the connection needs them. */
	natsInbox *inbox;
	natsSubscription *replies;
	char stream[NATS_STREAM_SIZE];
	char prefix[NATS_STREAM_SIZE + 32]; /* of our subjects; a value or a key follows */
	/* checked once for each connection */
	bool has_stream, has_consumer;
};

struct nats_header {
	const char *name, *value;
};

struct nats_reply {
	int status;		       /* status code in the header, such as 404; 0: none */
	char reply[NATS_SUBJECT_SIZE]; /* subject for a reply; "" = none */
	bool ours;		       /* from nats__receive(): the subject has our prefix */
	char *body;		       /* of @len bytes */
	size_t len;
};

#define _cleanup_nats_reply_ _cleanup_(nats__reset_reply)

enum nats_result {
	NATS_REPLIED,	/* a reply was received */
	NATS_UNHANDLED, /* no server handles the subject, so nothing was executed */
	NATS_NO_REPLY	/* the request failed or timed out; the response holds the error */
};

/* Set the name of the stream, and the prefix of the subjects. */
void nats__open(void *store);
/* Connect if necessary. Returns false with the error in @resp. */
bool nats__connect(struct nats_store *n, struct response *resp);
void nats__disconnect(void *store);

/*
 * Send one request and wait for its reply. Without a reply the outcome is @if_no_reply, and the
 * connection is closed, because a late reply would be mistaken for the next one. @header may be
 * NULL.
 */
enum nats_result nats__request(struct nats_store *n, const char *subject, const char *body,
			       const struct nats_header *header, enum outcome if_no_reply,
			       struct nats_reply *ret, struct response *resp);
void nats__reset_reply(struct nats_reply *r);

/*
 * Send a message without waiting. With @wants_replies, any number of replies may follow, and
 * nats__receive() waits for the next. On failure, both functions close the connection and return
 * false with the error in @resp. After @wait_ms or at the deadline, nats__receive() also returns
 * false, but without an error.
 */
bool nats__send(struct nats_store *n, const char *subject, const char *body, bool wants_replies,
		struct response *resp);
bool nats__receive(struct nats_store *n, int64_t wait_ms, struct nats_reply *ret,
		   struct response *resp);

/*
 * Send a request about the stream to JetStream's API: $JS.API.@what.STREAM[.@more]. Returns the
 * reply, or NULL with the error in @resp.
 */
json_t *nats__api(struct nats_store *n, const char *what, const char *more, const char *body,
		  enum outcome if_no_reply, struct response *resp);
/*
 * The replicas of a new stream or consumer respond before they have elected a leader, but serve no
 * client. Returns false, with an error about @what in @resp, if the reply @info shows that.
 */
bool nats__has_leader(const json_t *info, const char *what, struct response *resp);
/* The same for a stream, but also false if @info is from a leader that has been cut off. */
bool nats__is_from_leader(const json_t *info, struct response *resp);

#endif
