/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * http.h: a blocking HTTP client (libcurl) with one keep-alive connection, a deadline, and a limit
 * on the response size.
 */
#ifndef CHAOS_SYSTEMS_HTTP_H
#define CHAOS_SYSTEMS_HTTP_H

#include "lib/error.h"
#include "systems/transport/http_options.h"
#include "systems/transport/sock.h"
#include "systems/variables.h"

#include <curl/curl.h>
#include <jansson.h>
#include <stdint.h>

/* The last use of a connection, in clock__now(). */
struct http_activity {
	int64_t idle_since_ns; /* the end of the previous request */
	int64_t request_ns;    /* the start of the current one */
};

struct http {
	CURL *easy;
	CURLM *multi; /* of a stream, or NULL */
	struct curl_slist *headers;
	char *body; /* of the last response, NUL-terminated */
	size_t len, cap, max;
	long status;
	bool sent; /* at least a part of the last request was sent, perhaps on a dead connection */
	bool in_headers;      /* the empty line that ends the headers has not arrived */
	bool truncated;	      /* the response exceeded the limit, and body holds its start */
	char unresolved[128]; /* the host of the last request if it does not resolve, or "" */
	/*
	 * Set by the caller. If a reused connection turns out to be dead, libcurl normally resends
	 * the request on a new one. With this flag it does not, once any part was sent, and the
	 * request fails with -ECONNRESET.
	 */
	bool no_resend;
	const char *get_url; /* while a GET is in progress */
	bool crossed_close;  /* it is resent nevertheless; see http__crossed_close() */
	struct http_activity activity;
	bool drains; /* set by the caller: discard what exceeds the limit, instead of aborting */
	bool any_certificate; /* set by the caller: skip TLS verification */

	/* These are set by http__authorize() and http__set_token(). */
	char *login;
	const struct tls_options *tls;
	struct curl_slist *token_headers; /* only the token, for a GET; NULL: there is none */
};

/*
 * Make all connections that http__send() opens in this process use one of the @n local ports from
 * @first on. Half of them can be in use at a time. The process must have only one thread.
 */
void http__bind_ports(uint16_t first, uint16_t n);

/* Set the options that all our requests have. @method NULL: GET, or POST if there is a body. */
void http__prepare(CURL *easy, const char *method);
/* Apply @tls, which must outlive @easy. */
void http__configure_tls(CURL *easy, const struct tls_options *tls);
/* Apply the TLS settings and the version of @o, which must outlive @easy, after http__prepare(). */
void http__configure(CURL *easy, const struct http_options *o);
/* Decompresses the body if @o asks the server to compress it, so that patterns can match. */
void http__decompress(CURL *easy, const struct http_options *o);
/*
 * Return the headers of @o for one request with @body, which may be NULL. Returns NULL with @err
 * set if a variable is unknown.
 */
struct curl_slist *http__headers(const struct http_options *o, const char *method, const char *body,
				 struct request_variables *v, struct error *err);
/*
 * Return whether a request with prior knowledge of HTTP/2 fails on a connection that is reused.
 * libcurl 7.88, which Debian 12 has, then sends a second connection preface.
 */
bool http__repeats_preface(void);
/* Return whether a response loses its trailers if the connection ends right after them, as in 7.88. */
bool http__drops_trailers(void);
/* Return whether the last response of @easy came by another version than @o asks for. */
bool http__fell_back(CURL *easy, const struct http_options *o);
/* Translate the result of a transfer to the return value of http__request(). */
int http__errno(CURL *easy, CURLcode code);

/*
 * Initialize a client that keeps at most @max bytes of a response. If libcurl cannot be loaded, all
 * requests fail with -ELIBACC.
 */
void http__init(struct http *h, size_t max);
void http__reset(struct http *h);

/*
 * For all later requests: log in as @user by basic authentication, and use @tls, which must outlive
 * @h. Each may be NULL.
 */
void http__authorize(struct http *h, const char *user, const char *password,
		     const struct tls_options *tls);
/*
 * Send the header @prefix + @token with all later requests, in place of an earlier one; NULL: none.
 */
void http__set_token(struct http *h, const char *prefix, const char *token);

/*
 * GET @url, or POST @json to it. Returns 0 for any response, whatever its status; otherwise
 * -ECONNREFUSED, -ETIMEDOUT, -ECONNRESET, -EPROTO or the like. @h holds the response until the next
 * request.
 */
int http__request(struct http *h, const char *url, const char *json, int64_t deadline_ns);

struct http_request {
	const char *url;
	const char *method; /* NULL: GET, or POST if there is a body */
	const char *body;   /* NULL = none */
	struct curl_slist *headers;
	const struct http_options *options; /* may be NULL; its headers are not sent */
	bool closes;			    /* its connection is not reused */
	bool changes_state; /* even as a GET, it is resent only if the server never got it */
};
/* As http__request(), for any method. */
int http__send(struct http *h, const struct http_request *rq, int64_t deadline_ns);

/*
 * Begin a request whose response has no end, in place of an earlier one. The deadline is for the
 * connection. rq->body must outlive the stream. Only http__read_line() may follow.
 */
void http__start_stream(struct http *h, const struct http_request *rq, int64_t deadline_ns);
/*
 * Read the next line of that response; the caller frees it. Returns 0, -EAGAIN if there is none by
 * @until_ns, -ECONNRESET at the end of the response, or an error as for http__request().
 */
int http__read_line(struct http *h, int64_t until_ns, char **ret);

/* Return whether the last response has the header @name. */
bool http__has_header(const struct http *h, const char *name);
/* Returns whether the body of the last response was ended only by its connection. */
bool http__is_unframed(const struct http *h);

/* "http://IP:PORT", with brackets around an IPv6 address, or with TLS https and tls__host(). */
#define HTTP_BASE_SIZE (sizeof("https://") + SOCK_ADDRESS_SIZE)
void http__base(char *buf, size_t size, const char *ip, uint16_t port,
		const struct tls_options *tls);

/*
 * Read a uint64 from gRPC's JSON gateway, which may encode it as a string. An absent member is 0.
 * Returns 0 or -EPROTO.
 */
int http__u64(const json_t *object, const char *key, uint64_t *ret);

/*
 * Returns whether the server has closed the idle HTTP/1.1 connection @fd, which may be -1. libcurl 7.88
 * takes an unread close_notify of TLS for a sign that it is alive.
 */
bool http__is_closed(int fd);
/*
 * Returns whether the server has closed the HTTP/1.1 connection @fd to @url before it got the request,
 * which its FIN then does not acknowledge. Under a delay, that is common with idle connections.
 * A server whose idle timeout expires as the request arrives does acknowledge it, so an immediate FIN
 * after an idle second counts too. Browsers and client libraries send a GET again in these cases.
 */
bool http__crossed_close(int fd, const char *url, const struct http_activity *activity);

/*
 * Returns whether a response is within its headers after the header @line of @n bytes, given whether it @was before.
 * libcurl takes a connection that is closed there for an empty body.
 */
bool http__is_in_headers(bool was, const char *line, size_t n);

#endif
