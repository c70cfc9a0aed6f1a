// SPDX-License-Identifier: GPL-2.0-only
/* nats_replies.c: parses the replies of NATS JetStream for its workloads. No I/O. */
#include "lib/json.h"
#include "systems/parsers.h"

#include <errno.h>
#include <string.h>

/* Error codes of a publish, from errors.json of the server. */
enum {
	NOT_ENABLED_FOR_ACCOUNT = 10039,
	TOO_LARGE = 10054,
	OTHER_STREAM = 10060,
	WRONG_SEQUENCE = 10063,
	WRONG_ID = 10070,
	WRONG_SUBJECT_SEQUENCE = 10071,
	NOT_ENABLED = 10076,
	SEALED = 10109,
};

enum outcome nats__outcome(int code)
{
	switch (code) {
	case NOT_ENABLED_FOR_ACCOUNT:
	case NOT_ENABLED:
	case TOO_LARGE:
	case OTHER_STREAM:
	case WRONG_SEQUENCE:
	case WRONG_ID:
	case WRONG_SUBJECT_SEQUENCE:
	case SEALED:
		/* Every replica refuses the message. */
		return OUTCOME_FAIL;
	default:
		/*
		 * Other errors may be local to the leader, and a follower may have stored the
		 * message.
		 */
		return OUTCOME_UNKNOWN;
	}
}

void nats__make_token(char *name)
{
	static const char safe[] =
		"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_";

	/* A dot separates the tokens of a subject, and the server uses the name for a directory. */
	for (char *c = name + strspn(name, safe); *c; c += strspn(c, safe))
		*c = '_';
}

void nats__stream_name(enum object object, const char *name, char buf[NATS_STREAM_SIZE])
{
	snprintf(buf, NATS_STREAM_SIZE, "chaos-%s-%s", object_names[object], name);
	nats__make_token(buf);
}

/*
 * The subject is $JS.ACK.STREAM.CONSUMER.DELIVERIES.SEQUENCE and three more tokens. Its newer form
 * has a domain and an account before the stream.
 */
bool nats__stream_sequence(const char *reply, int64_t *ret)
{
	size_t tokens = 1;

	for (const char *c = reply; *c; c++)
		tokens += *c == '.';
	if (strncmp(reply, "$JS.ACK.", strlen("$JS.ACK.")) != 0 || (tokens != 9 && tokens < 11))
		return false;
	for (size_t skip = tokens == 9 ? 5 : 7; skip; skip--)
		reply += strcspn(reply, ".") + 1;
	return value__parse(reply, strcspn(reply, "."), ret);
}

json_t *nats__json(const char *body, size_t len)
{
	json_t *o = body ? json_loadb(body, len, JSON_REJECT_DUPLICATES, NULL) : NULL;

	if (json_is_object(o))
		return o;
	json_decref(o);
	return NULL;
}

int nats__error(const json_t *o, enum outcome outcome, struct response *resp)
{
	const json_t *e = json_object_get(o, "error");
	int64_t code = json__integer(e, "err_code", -1);

	if (!e)
		return 0;
	response__error(resp, outcome, "%s",
			json__text(e, "description", "an error without a description"));
	return code > 0 && code < 100000 ? (int)code : -1;
}

int nats__acknowledged(const char *body, size_t len, const char *stream, struct response *resp)
{
	json_auto_t *o = nats__json(body, len);
	int code = nats__error(o, OUTCOME_UNKNOWN, resp);

	if (code) {
		resp->outcome = nats__outcome(code);
		return code;
	}
	if (strcmp(json__text(o, "stream", ""), stream) != 0 || json__integer(o, "seq", 0) <= 0) {
		response__errno(resp, -EPROTO, true);
		return -1;
	}
	resp->outcome = OUTCOME_OK;
	return 0;
}

int nats__message(const json_t *o, int64_t *ret_value, uint64_t *ret_sequence)
{
	const json_t *m = json_object_get(o, "message");
	int64_t seq = json__integer(m, "seq", 0);

	if (seq <= 0 || !value__decode(json_object_get(m, "data"), ret_value))
		return -EPROTO;
	*ret_sequence = (uint64_t)seq;
	return 0;
}

int nats__page(json_t *o, const char *prefix, struct values *ret, int64_t *ret_n,
	       int64_t *ret_total)
{
	json_t *subjects = json_object_get(json_object_get(o, "state"), "subjects");
	size_t len = strlen(prefix);
	const char *subject;
	json_t *count;

	if (!json_is_object(json_object_get(o, "state")))
		return -EPROTO;
	*ret_n = (int64_t)json_object_size(subjects);
	*ret_total = json__integer(o, "total", *ret_n);
	json_object_foreach(subjects, subject, count) {
		int64_t v;
		int r;

		if (strncmp(subject, prefix, len) != 0 ||
		    !value__parse(subject + len, strlen(subject + len), &v))
			continue;
		if (values__has(ret, v))
			continue; /* Pages may overlap. */
		r = values__add(ret, v);
		if (r)
			return r;
		r = json_integer_value(count) > 1 ? values__add(ret, v) : 0;
		if (r)
			return r;
	}
	return 0;
}
