/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * parsers.h: the response parsers of all drivers. They do no I/O, and are exported so that unit
 * tests and fuzzers can call them.
 */
#ifndef CHAOS_SYSTEMS_PARSERS_H
#define CHAOS_SYSTEMS_PARSERS_H

#include "lib/str/pattern.h"
#include "systems/role.h"
#include "systems/store.h"

#include <hiredis/hiredis.h>

/* --- roles ------------------------------------------------------------------------------------ */

struct redisReply;
void redis__role(const struct redisReply *reply, struct sample *s);
void sentinel__master(const struct redisReply *reply, struct sample *s);
void redis__replication_id(const struct redisReply *r, struct sample *s);
void etcd__status(const char *body, size_t len, struct sample *s);
/*
 * A new leader first reports the term of its predecessor; remove such a term from @s. @term is the
 * last term in which this member was not the leader, and is updated.
 */
void etcd__drop_stale_term(int64_t *term, struct sample *s);
/* Parse the replies to CLUSTER INFO and CLUSTER NODES. The leader is the node that serves @slot. */
void redis_cluster__view(const struct redisReply *info, const struct redisReply *nodes,
			 unsigned int slot, struct sample *s);
void zookeeper__srvr(const char *response, struct sample *s);
/* @has_lock: GET /primary returned 200. */
void patroni__status(const char *body, size_t len, bool has_lock, struct sample *s);
/* The columns of the query. NULL: the value is SQL's NULL. */
void postgres__row(const char *in_recovery, const char *timeline, const char *upstream,
		   struct sample *s);
/* Parse the response to GET /api/nodes, which is the cluster as node @self sees it. */
void rabbitmq__nodes(const char *body, size_t len, const char *self, struct sample *s);
/* Copy the node's name from the response to GET /api/overview. Returns false if it has none. */
bool rabbitmq__self(const char *body, size_t len, char *buf, size_t size);
/* The wsrep_ variables that describe the membership. */
struct galera_status {
	char cluster_status[24], ready[8], conf_id[24], local_index[16], state_uuid[40],
		state_comment[40];
	bool any;
};
void galera__variable(const char *name, const char *value, struct galera_status *g);
void galera__status(const struct galera_status *g, struct sample *s);
/*
 * @jsz and @raftz are response bodies; @raftz is NULL for older servers. @self is the server's
 * name.
 */
void nats__meta(const char *jsz, const char *raftz, const char *self, struct sample *s);
bool nats__self(const char *body, size_t len, char *buf, size_t size);
void vault__leader(const char *body, size_t len, long health, struct sample *s);
void consul__self(const char *body, size_t len, struct sample *s);
/*
 * Parse the response to GET /v1/status/leader, the fallback if ACLs deny agent/self. @ip is the
 * node's address.
 */
void consul__leader(const char *body, size_t len, const char *ip, struct sample *s);
/* The contents of a Lease. lease__evaluate() decides whether it has expired. */
struct lease_view {
	char holder[128], renew[40];
	int64_t transitions, duration_ns; /* -1 if the field is absent */
};
bool lease__parse(const char *body, size_t len, struct lease_view *v, struct sample *s);
struct lease_watch {
	char renew[40];
	int64_t seen_ns; /* when we last saw a renewal, by our own clock */
};
void lease__evaluate(const struct lease_view *v, struct lease_watch *w, const char *identity,
		     int64_t now_ns, struct sample *s);

/* Write a request of Kafka's protocol into @buf (KAFKA_REQUEST_MAX bytes); return its length. */
#define KAFKA_REQUEST_MAX (128 + TOPIC_NAME_MAX)
size_t kafka__versions_request(uint8_t *buf, int32_t id);
size_t kafka__quorum_request(uint8_t *buf, int32_t id);
struct kafka_apis {
	bool describe_quorum; /* in version 0 */
	bool produce;	      /* so it is the listener of a broker */
};
/* Parse the ApiVersions response @p, without its length prefix. Returns 0 or -EPROTO. */
int kafka__versions(const uint8_t *p, size_t len, int32_t id, struct kafka_apis *ret);
/*
 * Parse a DescribeQuorum response. @identity is the id of this node, or -1 if only the leader
 * responds successfully, as on a controller listener.
 */
void kafka__quorum(const uint8_t *p, size_t len, int32_t id, int64_t identity, struct sample *s);
/* The requests about the topic and the partition of @c. ListOffsets is valid only in @epoch. */
size_t kafka__metadata_request(uint8_t *buf, int32_t id, const struct probe_config *c);
size_t kafka__offsets_request(uint8_t *buf, int32_t id, const struct probe_config *c, int32_t epoch,
			      bool any_replica);
/*
 * Parse a Metadata response into the leader, the epoch and the replicas of @partition. The role is
 * PROBE_FOLLOWER, PROBE_CANDIDATE if there is no leader, or PROBE_ERROR.
 */
void kafka__metadata(const uint8_t *p, size_t len, int32_t id, unsigned int partition,
		     struct sample *s);
/*
 * Parse the ListOffsets response that follows, and make @s a claim if it is successful. With
 * @any_replica, take the role from @s if it is not. Returns false, with an error in @s, if the
 * broker is in another epoch than that of the request.
 */
bool kafka__offsets(const uint8_t *p, size_t len, int32_t id, bool any_replica, struct sample *s);

/* Callback for libmnl: compares one address of a netlink dump with a struct vrrp_address. */
struct vrrp_address {
	uint8_t family, addr[16];
	bool held;
};
struct nlmsghdr;
int vrrp__on_address(const struct nlmsghdr *h, void *data);

/*
 * Turn @response into one C string for pattern matching, in place, without NULs and carriage
 * returns. The buffer must have @len + 1 bytes. Returns the new length.
 */
size_t custom__clean(char *response, size_t len);
/*
 * Return the first group of the match, or the whole match, as a number; -1 if there is none, and
 * -ERANGE if it is too large.
 */
int64_t custom__epoch(const struct pattern *pattern, const char *response);

/* --- workloads -------------------------------------------------------------------------------- */

enum outcome redis__error_outcome(const char *text, size_t len);
enum outcome etcd__error_outcome(long status, const char *message);
/* Outcome of an error with this severity and SQLSTATE. NULL: the error is not from the server. */
enum outcome postgres__outcome(const char *severity, const char *state);
enum outcome mysql__outcome(unsigned int error); /* @error: the server's error number */
enum outcome zookeeper__outcome(int rc);	 /* @rc: return code of a completion */
/*
 * Parse a page of SSCAN, [cursor, [member ...]], and store the next cursor in @ret_cursor. Returns
 * 0, -EPROTO or -EMSGSIZE.
 */
int redis__page(const redisReply *r, char *ret_cursor, size_t size, struct values *ret);
/* Set @resp to the error in a response whose HTTP status is not 200. */
void etcd__error(long status, const char *body, size_t len, struct response *resp);
/*
 * etcd__key_after() computes the successor of the key @last by appending a zero byte. Both are in
 * base64.
 */
#define ETCD_KEY_SIZE 512
int etcd__key_after(const char *last, char ret_key64[ETCD_KEY_SIZE]); /* 0 or -EPROTO */
/* Parse one page of a range. @ret_last is its last key (base64), "" if it has none. */
int etcd__page(const json_t *o, size_t prefix_len, struct values *ret, bool *ret_more,
	       char *ret_last, size_t last_size);
/*
 * Parse an event of a watch, or a key of a range. The value is NO_VALUE if no workload wrote it.
 * Returns 0 or -EPROTO.
 */
int etcd__event(const json_t *event, struct log_message *ret);
/* The outcome of an unsuccessful Consul response, from its HTTP status and body. */
enum outcome consul__outcome(long status, const char *text, size_t len);
struct consul_entry {
	bool exists;
	int64_t value;
	uint64_t index; /* ModifyIndex; 0: the key does not exist */
};
/*
 * Parse the only entry of a response, which must have the key @key. These functions return 0 or
 * -EPROTO, consul__keys() also -EMSGSIZE.
 */
int consul__entry(const json_t *list, const char *key, struct consul_entry *ret);
int consul__keys(const json_t *list, const char *prefix, struct values *ret);
int consul__session(const json_t *o, char *ret, size_t size);
/* The LockIndex in the response to a transaction that has locked @key. */
int consul__lock_index(const json_t *o, const char *key, int64_t *ret);
/*
 * Parse the address in a MOVED or ASK error; an empty @ret_ip means the same host. Returns false
 * for any other error.
 */
#define REDIS_IP_SIZE 64
bool redis__redirection(const char *text, size_t len, char ret_ip[REDIS_IP_SIZE],
			uint16_t *ret_port, bool *ret_ask);
/*
 * The outcome of a produced message. @error and @status are from librdkafka's delivery report;
 * @sent counts the requests that carried the message.
 */
enum outcome kafka__outcome(int error, int status, unsigned int sent);
/* Why a request failed with @error. @why is librdkafka's last message about a connection, or "". */
enum cause kafka__cause(int error, const char *why);
/* The topic of workload @name, of at most 249 characters that Kafka allows. */
#define KAFKA_TOPIC_SIZE (TOPIC_NAME_MAX + 1)
void kafka__topic(const char *name, char *buf, size_t size);
#define NATS_STREAM_SIZE (TOPIC_NAME_MAX + 1)
enum outcome nats__outcome(int code); /* @code: the error in the response to a publish */
void nats__stream_name(enum object object, const char *name, char buf[NATS_STREAM_SIZE]);
void nats__make_token(char *name); /* replace what a token of a subject cannot have */
/* Parse the sequence number in the stream from the subject for the acknowledgement of a message. */
bool nats__stream_sequence(const char *reply, int64_t *ret);
/* The configuration with which the workload of @spec creates @stream; a new reference. */
json_t *nats__stream_config(const struct store_spec *spec, const char *stream);
/* Returns false, with an error, if `topic_config` replaces a setting on which the reads rely. */
bool nats__suits_check(const struct store_spec *spec, const char *stream, struct response *resp);
/* Set @resp to a non-retryable failure unless @actual has all settings of @wanted. */
void nats__compare_config(json_t *wanted, const json_t *actual, struct response *resp);
/* Add the settings of @actual (may be NULL) that affect durability or were set explicitly. */
void nats__report_config(const struct store_spec *spec, json_t *actual, struct settings *ret);
#define NATS_GROUP_SIZE 64
struct nats_raft_group {
	char account[NATS_GROUP_SIZE], name[NATS_GROUP_SIZE]; /* "" = none, or not known */
};
/*
 * Parse the streams of /jsz into the role of server @self for the stream @name of @account, which
 * may be NULL if the server has only one.
 */
void nats__stream_role(const char *jsz, const char *account, const char *name, const char *self,
		       struct sample *s, struct nats_raft_group *ret);
/* Set the epoch of @s to the term of @group in /raftz, if it has one. @raftz may be NULL. */
void nats__add_term(const char *raftz, const char *group, struct sample *s);
json_t *nats__json(const char *body, size_t len); /* the object in a response, or NULL */
/*
 * Return the error code in a response, and put its description in @resp. Returns 0 without changing @resp
 * if there is no error, and -1 if the error has no valid code.
 */
int nats__error(const json_t *o, enum outcome outcome, struct response *resp);
/* Parse the response to a publish. Returns 0 with the outcome OK, JetStream's error code, or -1. */
int nats__acknowledged(const char *body, size_t len, const char *stream, struct response *resp);
/* Parse the message in a response. Returns 0 or -EPROTO. */
int nats__message(const json_t *o, int64_t *ret_value, uint64_t *ret_sequence);
/*
 * Parse one page of a stream's subjects, which has @ret_n of all @ret_total, and add the values
 * that follow @prefix. Returns 0, -EPROTO or -EMSGSIZE.
 */
int nats__page(json_t *o, const char *prefix, struct values *ret, int64_t *ret_n,
	       int64_t *ret_total);

#endif
