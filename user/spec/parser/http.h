/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * http.h: the keys that the HTTP requests of workloads, probes and custom systems have in common.
 */
#ifndef CHAOS_PARSER_HTTP_H
#define CHAOS_PARSER_HTTP_H

#include "spec/options/reader.h"
#include "spec/parser/value.h"
#include "systems/transport/http_options.h"

#define SECRET_VALUE \
	.value_type = OPTION_STRING, .sub = &secret_table, .forms = FORM_MAP | FORM_SCALAR
#define PEM_FIELD(key, obj, member, h)                                                   \
	FIELD(key, CUSTOM, obj, member, .parse = parse_pem, .value_type = OPTION_STRING, \
	      .sub = &pem_table, .forms = FORM_MAP | FORM_SCALAR, .help = (h))

void parse_tls_switch(struct reader *r, const struct yaml_node *n, void *tls_options);

/* NOLINTBEGIN(bugprone-macro-parentheses): @in is a member designator. */
/* The rows of an option table for the struct tls_options @in of struct @obj. */
#define TLS_OPTIONS(obj, in)                                                                          \
	PEM_FIELD("ca_file", obj, in.pem[PEM_CA],                                                     \
		  "PEM file with the CA certificates for verifying the server."),                     \
		PEM_FIELD("cert_file", obj, in.pem[PEM_CERT],                                         \
			  "PEM file with the client certificate."),                                   \
		PEM_FIELD(                                                                            \
			"key_file", obj, in.pem[PEM_KEY],                                             \
			"PEM file with the key of the client certificate. Defaults to `cert_file`."), \
		FIELD("insecure", BOOL, obj, in.insecure, .def = "false",                             \
		      .help = "Do not verify the certificate of the server.")
/* The option `tls`, for where the server may be given without a URL. */
#define TLS_SWITCH(obj, in)                                                                 \
	FIELD("tls", CUSTOM, obj, in, .parse = parse_tls_switch, .value_type = OPTION_BOOL, \
	      .help = "Connect with TLS, if no URL says so. `ca_file`, `cert_file` and `insecure` imply it.")
/* The rows for the struct http_options @in. */
#define HTTP_OPTIONS(obj, in)                                                                                        \
	FIELD("headers", CUSTOM, obj, in, .parse = parse_headers, .value_type = OPTION_TEXT,                         \
	      .sub = &secret_table, .forms = FORM_NAMED | FORM_MAP | FORM_SCALAR,                                    \
	      .example = "{Accept: text/plain}",                                                                     \
	      .help = "Request headers. A value that is given by reference is never recorded."),                     \
		FIELD("token", CUSTOM, obj, in, .parse = parse_token, SECRET_VALUE,                                  \
		      .help = "Authentication token. HTTP sends it as a bearer token in the Authorization header."), \
		TLS_OPTIONS(obj, in.tls),                                                                            \
		FIELD("http2", BOOL, obj, in.http2, .def = "false",                                                  \
		      .help = "Use HTTP/2 instead of HTTP/1.1; without TLS, with prior knowledge (h2c).")
/* NOLINTEND(bugprone-macro-parentheses) */

void parse_headers(struct reader *r, const struct yaml_node *n, void *options);
void parse_body(struct reader *r, const struct yaml_node *n, void *text);
void parse_token(struct reader *r, const struct yaml_node *n, void *options);
void parse_pem(struct reader *r, const struct yaml_node *n, void *secret);
/* Reports the TLS keys of the mapping @n that contradict each other, or @url, which may be NULL. */
void parse_check_tls(struct reader *r, const struct yaml_node *n, const char *url);

/* Reports credentials in the mapping @n that a client of @system would not send. */
void parse_check_login(struct reader *r, const struct yaml_node *n, const char *system);

/* Parses a status, a range, or a list of both. */
void parse_statuses(struct reader *r, const struct yaml_node *n, struct statuses *ret);
/* True if @s may be the name of a method or a header. */
bool parse_is_token(const char *s);

#endif
