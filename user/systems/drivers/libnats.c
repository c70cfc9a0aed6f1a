// SPDX-License-Identifier: GPL-2.0-only
#include "systems/drivers/libnats.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/json.h"
#include "lib/memory.h"
#include "lib/text.h"
#include "systems/sni.h"
#include "systems/transport/sock.h"

#include <inttypes.h>
#include <string.h>

LIBRARY_DEFINE(nats, NATS_FUNCTIONS, LIBRARY_NATS)

/* --- the connection --------------------------------------------------------------------------- */

static int64_t left_ms(const struct nats_store *n)
{
	return (n->store.deadline_ns - clock__now()) / NS_PER_MS;
}

void nats__open(void *store)
{
	struct nats_store *n = store;
	const struct store_spec *spec = &n->store.spec;
	char stream[sizeof(n->stream)] = {};

	if (spec->topic->name)
		snprintf(stream, sizeof(stream), "%s", spec->topic->name);
	else if (spec->log)
		snprintf(stream, sizeof(stream), "chaos-log-%s", spec->name);
	else
		nats__stream_name(spec->object, spec->name, stream);
	nats__make_token(stream);
	memcpy(n->stream, stream, sizeof(stream));
	if (spec->object == OBJECT_SET)
		snprintf(n->prefix, sizeof(n->prefix), "%s.chaos-%" PRIx64 "-", stream, spec->mark);
	else
		snprintf(n->prefix, sizeof(n->prefix), "%s.", stream);
}

void nats__disconnect(void *store)
{
	struct nats_store *n = store;

	if (n->replies)
		nats.natsSubscription_Destroy(TAKE_PTR(n->replies));
	if (n->inbox)
		nats.natsInbox_Destroy(TAKE_PTR(n->inbox));
	if (n->conn)
		nats.natsConnection_Destroy(n->conn);
	n->conn = NULL;
	n->has_stream = n->has_consumer = false;
}

static int set_tls(const struct tls_options *tls, natsOptions *o)
{
	char paths[PEM_COUNT][TLS_PATH_SIZE];
	const char *ca = tls__pem(tls, PEM_CA), *cert = tls__path(tls, PEM_CERT, paths[PEM_CERT]);
	int s = nats.natsOptions_SetSecure(o, true);

	if (!s)
		s = nats.natsOptions_SkipServerVerification(o, tls->insecure);
	if (!s && ca)
		s = nats.natsOptions_SetCATrustedCertificates(o, ca);
	/* natsOptions_SetCertificatesChain() would leave out the intermediate certificates. */
	if (!s && cert)
		s = nats.natsOptions_LoadCertificatesChain(o, cert,
							   tls__path(tls, PEM_KEY, paths[PEM_KEY]));
	return s;
}

/* The library puts credentials between the quotes of a JSON string without escaping them. */
static char *json_escaped(const char *text)
{
	struct text t = {0};

	for (const unsigned char *c = (const unsigned char *)text; c && *c; c++)
		if (*c < ' ' || *c == '"' || *c == '\\')
			text__add(&t, "\\u%04x", *c);
		else
			text__add(&t, "%c", *c);
	return t.v ?: xstrdup("");
}

static int set_credentials(const struct store_spec *spec, natsOptions *o)
{
	_cleanup_free_ char *token = json_escaped(spec->token);
	_cleanup_free_ char *user = json_escaped(spec->login->user);
	_cleanup_free_ char *password = json_escaped(spec->login->password);

	if (spec->token)
		return nats.natsOptions_SetToken(o, token);
	return spec->login->user ? nats.natsOptions_SetUserInfo(o, user, password) : NATS_OK;
}

static int set_options(const struct nats_store *n, natsOptions *o, int64_t ms)
{
	char address[SOCK_ADDRESS_SIZE], url[sizeof("nats://") + SOCK_ADDRESS_SIZE];
	const struct store_spec *spec = &n->store.spec;
	int s;

	snprintf(url, sizeof(url), "nats://%s",
		 sock__address(tls__host(spec->tls, spec->ip), spec->port, address));
	s = nats.natsOptions_SetURL(o, url);
	if (s)
		return s;
	s = nats.natsOptions_SetTimeout(o, ms);
	if (s)
		return s;
	/* Each request fits into the socket's buffer. If the buffer is full, the server is gone. */
	s = nats.natsOptions_SetWriteDeadline(o, 100);
	if (s)
		return s;
	/* Otherwise a message without a reply waits for the library's next flush. */
	s = nats.natsOptions_SetSendAsap(o, true);
	if (s)
		return s;
	s = nats.natsOptions_SetAllowReconnect(o, false);
	if (s)
		return s;
	s = tls__is_on(n->store.spec.tls) ? set_tls(n->store.spec.tls, o) : NATS_OK;
	if (s)
		return s;
	return set_credentials(&n->store.spec, o);
}

static void cleanup_options(natsOptions **o)
{
	if (*o)
		nats.natsOptions_Destroy(*o);
}

static int open_connection(struct nats_store *n, int64_t ms)
{
	_cleanup_(cleanup_options) natsOptions *o = NULL;
	int s = nats.natsOptions_Create(&o);

	if (s)
		return s;
	s = set_options(n, o, ms);
	if (s)
		return s;
	sni__begin(LIBRARY_NATS, n->store.spec.tls, n->store.spec.ip);
	s = nats.natsConnection_Connect(&n->conn, o);
	sni__end();
	return s;
}

static void set_status_error(int status, enum outcome outcome, struct response *resp)
{
	if (status == NATS_TIMEOUT)
		response__errno(resp, -ETIMEDOUT, outcome != OUTCOME_FAIL);
	else
		response__fail(resp, outcome, CAUSE_OTHER, "%s", nats.natsStatus_GetText(status));
}

/* The text of the status is only "SSL Error". The details begin with "(FILE:LINE): ". */
static void set_tls_error(struct response *resp)
{
	const char *details = nats.nats_GetLastError(NULL) ?: "SSL Error";
	const char *text = strstr(details, "): ");

	response__fail(resp, OUTCOME_FAIL, CAUSE_OTHER, "%s", text ? text + 3 : details);
}

bool nats__connect(struct nats_store *n, struct response *resp)
{
	int64_t ms = left_ms(n);
	int s;

	if (n->conn && !nats.natsConnection_IsClosed(n->conn))
		return true;
	nats__disconnect(n);
	if (ms < 1) {
		response__errno(resp, -ETIMEDOUT, false);
		return false;
	}
	s = open_connection(n, ms);
	if (!s)
		return true;
	n->conn = NULL;
	/* libnats calls it a protocol error if the server's greeting comes too late. */
	if (left_ms(n) < 1)
		response__errno(resp, -ETIMEDOUT, false);
	else if (s == NATS_SSL_ERROR)
		set_tls_error(resp);
	else
		set_status_error(s, OUTCOME_FAIL, resp);
	return false;
}

/* --- requests --------------------------------------------------------------------------------- */

void nats__reset_reply(struct nats_reply *r)
{
	free(r->body);
	*r = (struct nats_reply){0};
}

static int copy_reply(natsMsg *m, struct nats_reply *ret)
{
	const char *data = nats.natsMsg_GetData(m), *reply = nats.natsMsg_GetReply(m), *status;
	int len = nats.natsMsg_GetDataLength(m);

	*ret = (struct nats_reply){.len = len > 0 ? (size_t)len : 0};
	/* A message of a stream has a subject for its acknowledgement, and the headers of its sender. */
	if ((!reply || strncmp(reply, "$JS.ACK.", strlen("$JS.ACK.")) != 0) &&
	    !nats.natsMsgHeader_Get(m, "Status", &status) && status)
		ret->status = atoi(status);
	if (reply && strlen(reply) >= sizeof(ret->reply))
		return -EPROTO;
	snprintf(ret->reply, sizeof(ret->reply), "%s", reply ? reply : "");
	ret->body = xmalloc(ret->len + 1);
	if (ret->len)
		memcpy(ret->body, data, ret->len);
	ret->body[ret->len] = '\0';
	return 0;
}

static natsMsg *make_request(const char *subject, const char *body,
			     const struct nats_header *header)
{
	natsMsg *m = NULL;

	if (nats.natsMsg_Create(&m, subject, NULL, body, (int)strlen(body)))
		return NULL;
	if (!header || !nats.natsMsgHeader_Set(m, header->name, header->value))
		return m;
	nats.natsMsg_Destroy(m);
	return NULL;
}

enum nats_result nats__request(struct nats_store *n, const char *subject, const char *body,
			       const struct nats_header *header, enum outcome if_no_reply,
			       struct nats_reply *ret, struct response *resp)
{
	int64_t ms = left_ms(n);
	natsMsg *rq = ms >= 1 ? make_request(subject, body, header) : NULL, *m = NULL;
	int s, r;

	if (!rq) {
		response__errno(resp, ms >= 1 ? -ENOMEM : -ETIMEDOUT, false);
		return NATS_NO_REPLY;
	}
	s = nats.natsConnection_RequestMsg(&m, n->conn, rq, ms);
	nats.natsMsg_Destroy(rq);
	if (s == NATS_NO_RESPONDERS) {
		response__error(resp, OUTCOME_FAIL,
				"no responders: no stream, or a stream without a leader (503)");
		return NATS_UNHANDLED;
	}
	if (s) {
		set_status_error(s, if_no_reply, resp);
		nats__disconnect(n);
		return NATS_NO_REPLY;
	}
	r = copy_reply(m, ret);
	nats.natsMsg_Destroy(m);
	if (!r)
		return NATS_REPLIED;
	response__errno(resp, r, if_no_reply != OUTCOME_FAIL);
	return NATS_NO_REPLY;
}

static bool check_status(struct nats_store *n, int status, struct response *resp)
{
	if (!status)
		return true;
	set_status_error(status, OUTCOME_FAIL, resp);
	nats__disconnect(n);
	return false;
}

static int ensure_inbox(struct nats_store *n)
{
	int r;

	if (n->inbox)
		return NATS_OK;
	r = nats.natsInbox_Create(&n->inbox);
	if (r)
		return r;
	return nats.natsConnection_SubscribeSync(&n->replies, n->conn, n->inbox);
}

bool nats__send(struct nats_store *n, const char *subject, const char *body, bool wants_replies,
		struct response *resp)
{
	int s = wants_replies ? ensure_inbox(n) : NATS_OK;

	if (!s && wants_replies)
		s = nats.natsConnection_PublishRequestString(n->conn, subject, n->inbox, body);
	else if (!s)
		s = nats.natsConnection_PublishString(n->conn, subject, body);
	return check_status(n, s, resp);
}

bool nats__receive(struct nats_store *n, int64_t wait_ms, struct nats_reply *ret,
		   struct response *resp)
{
	const int64_t ms = wait_ms < left_ms(n) ? wait_ms : left_ms(n);
	natsMsg *m = NULL;
	const natsStatus s = nats.natsSubscription_NextMsg(&m, n->replies, ms > 0 ? ms : 1);
	int r;

	if (s == NATS_TIMEOUT || !check_status(n, s, resp))
		return false;
	r = copy_reply(m, ret);
	ret->ours = !strncmp(nats.natsMsg_GetSubject(m) ?: "", n->prefix, strlen(n->prefix));
	nats.natsMsg_Destroy(m);
	return check_status(n, r ? NATS_PROTOCOL_ERROR : NATS_OK, resp);
}

bool nats__has_leader(const json_t *info, const char *what, struct response *resp)
{
	const json_t *cluster = json_object_get(info, "cluster");

	if (!json_object_get(cluster, "name") || *json__text(cluster, "leader", ""))
		return true;
	response__error(resp, OUTCOME_FAIL, "%s has no leader", what);
	return false;
}

/* A leader sends a heartbeat to its followers each second. */
#define CONTACT_NS (3 * NS_PER_S)

bool nats__is_from_leader(const json_t *info, struct response *resp)
{
	const json_t *replicas = json_object_get(json_object_get(info, "cluster"), "replicas"), *x;
	size_t i, in_contact = 1;

	if (!nats__has_leader(info, "the stream", resp))
		return false;
	json_array_foreach(replicas, i, x) {
		const int64_t silent_ns = json__integer(x, "active", 0);

		in_contact += silent_ns > 0 && silent_ns < CONTACT_NS;
	}
	if (2 * in_contact > json_array_size(replicas) + 1)
		return true;
	response__error(resp, OUTCOME_FAIL, "the leader of the stream has no quorum");
	return false;
}

json_t *nats__api(struct nats_store *n, const char *what, const char *more, const char *body,
		  enum outcome if_no_reply, struct response *resp)
{
	_cleanup_nats_reply_ struct nats_reply reply = {0};
	char subject[NATS_SUBJECT_SIZE];
	json_t *o;

	snprintf(subject, sizeof(subject), "$JS.API.%s.%s%s%s", what, n->stream, more ? "." : "",
		 more ? more : "");
	if (nats__request(n, subject, body, NULL, if_no_reply, &reply, resp) != NATS_REPLIED)
		return NULL;
	o = nats__json(reply.body, reply.len);
	if (!o)
		response__errno(resp, -EPROTO, if_no_reply != OUTCOME_FAIL);
	return o;
}
