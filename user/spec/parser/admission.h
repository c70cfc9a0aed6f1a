/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * admission.h: the admission policies that repeat the checks of the parser in the API server, and
 * the CEL that the rules of several tables share. tests/kube/test_differential.sh compares the two.
 */
#ifndef CHAOS_ADMISSION_H
#define CHAOS_ADMISSION_H

#include "spec/options/policy.h"

/* These return the `variables` and `validations` of a ValidatingAdmissionPolicy. */
json_t *admission__for_experiments(void);
json_t *admission__for_chaosmesh(void);

/* clang-format off */
#define OCTET_REGEX "(25[0-5]|(2[0-4]|1[0-9]|[1-9])?[0-9])"
#define IPV4_REGEX "(" OCTET_REGEX "[.]){3}" OCTET_REGEX
/* Kubernetes 1.30 has no isIP() for new policies, so this accepts some invalid IPv6 addresses. */
#define IPV6_REGEX "([0-9A-Fa-f]{0,4}:){2,8}[0-9A-Fa-f.]*"
#define CEL_IS_IP(x) "(" x ".matches(r'^(" IPV4_REGEX "|" IPV6_REGEX ")$') && !" x ".contains(':::'))"
#define HOST_REGEX "([A-Za-z0-9_-]{1,63}[.])*[A-Za-z0-9_-]{1,63}[.]?"
#define TOKEN_REGEX "[A-Za-z0-9!#$%&\\x27*+.^_`|~-]+"
#define OBJECT_NAME_REGEX "[^/ [:cntrl:]][^/[:cntrl:]]{0,252}"
#define EXPECTATION_REGEX "(?s)^\\s*[^\\s<>=!].*([<>]=?|==|!=)\\s*[^\\s=]"
#define DNS_SEGMENT_REGEX "[a-z0-9-][a-z0-9.-]{0,252}"

#define ENDPOINTS_RULE(keys, words) \
	{CEL_EACH(keys, "v in variables.endpoints") " && [" keys "].all(k, !(k in self) || " \
	 CEL_UNIQUE(CEL_LIST("self[k]")) ")", \
	 "unknown endpoint in " words ", or one that is listed twice; expected names of spec.endpoints"}
/* The rules of NETNS_ENDPOINTS(). */
#define NETNS_ENDPOINTS_RULES \
	{"has(self.endpoints)", "in a cluster, it needs the `endpoints` to run in"}, \
	ENDPOINTS_RULE("'endpoints'", "`endpoints`"), \
	{CEL_EACH("'endpoints'", CEL_LIST("variables.endpoints[v]") ".exists(s, has(s.pods))"), \
	 "`endpoints` has one without a network namespace to run in; expected pods"}

/* The variables of parse_expand_template(). */
#define CEL_TEMPLATE(x) \
	"string(" x ").replace('$$', '').findAll(r'[$][{][^}]*[}]').map(s, s.substring(2, size(s) - 1))" \
	".all(s, s in variables.template_names)"
#define TEMPLATE_RULE(keys, words) \
	{CEL_EACH(keys, CEL_TEMPLATE("v")), \
	 words " has an unknown ${variable}; expected e.g. ip, key or ENDPOINT.ip; `$${` gives a `${`"}
#define URL_RULE(key) \
	{CEL_MATCH("'" key "'", "^https?://[^ ]*$"), \
	 "`" key "` is not a valid URL; expected http:// or https://, and no space"}
#define URL_RULES(key) URL_RULE(key), TEMPLATE_RULE("'" key "'", "`" key "`")
/* The rule of parse_credential(). */
#define CREDENTIALS_RULE \
	{CEL_EACH("'user', 'password', 'token', 'database'", "!v.matches('[$][{]|^[{](env|file):|^[$][A-Z][A-Z0-9_]*$')"), \
	 "variables are not expanded in a credential; expected its value, or `secretKeyRef`"}
/* The rule of parse_headers(). */
#define HEADERS_RULE \
	{CEL_PAIRS("'headers'", "k.matches(r'^" TOKEN_REGEX "$') && (type(v) == map || type(v) != list" \
		   " && string(v).matches(r'^[^\\r\\n]+$') && " CEL_TEMPLATE("v") ")"), \
	 "`headers` has an invalid name, or a value that is not one line or has an unknown ${variable}"}
/* The rules of parse_pem() and parse_check_tls(). */
#define TLS_RULES \
	{"['ca_file', 'cert_file', 'key_file'].all(k, !(k in self) || type(self[k]) == map && has(self[k].secretKeyRef))", \
	 "a cluster does not read files of its nodes; expected {secretKeyRef: {name: SECRET, key: KEY}}"}, \
	{"(!has(self.key_file) || has(self.cert_file)) && !(has(self.ca_file) && " CEL_GET("insecure", "false") ")", \
	 "`key_file` needs `cert_file`, and `ca_file` has no effect with `insecure`"}, \
	{"!has(self.url) || !has(self.tls) && (!self.url.startsWith('http://') || !" \
	 CEL_HAS("'ca_file', 'cert_file'") " && !" CEL_GET("insecure", "false") ")", \
	 "`tls` does not apply with a URL, and `ca_file`, `cert_file` and `insecure` need https:// in it"}
/* The rule of parse_check_login(). */
#define LOGIN_RULE \
	{"has(self.user) ? !has(self.token) : !has(self.password) || !(self.system in ['etcd', 'kafka', 'memcached', 'nats', 'zookeeper'])", \
	 "`password` needs `user`, and `user` cannot be combined with `token`"}
#define TOPIC_RULE \
	{CEL_MATCH("'topic'", "^[A-Za-z0-9._-]{1,249}$"), \
	 "`topic` is not valid; expected at most 249 letters, digits and . _ -"}
#define PORTS_RULE(keys) \
	{CEL_EACH(keys, "v.split('-').all(p, int(p) >= 1 && int(p) <= 65535) && " CEL_ASCENDING("-")), \
	 "a port is not valid; expected 1 to 65535 or a range such as 8000-8100"}
#define PROTO_RULE(keys) \
	{CEL_IF(keys, "string(" CEL_GET("proto", "'tcp'") ") in ['tcp', 'udp', 'sctp', '6', '17', '132']"), \
	 "this protocol has no ports; expected proto tcp, udp or sctp"}
#define LABELS_RULE(keys) \
	{CEL_PAIRS(keys, "k.matches(r'^[^= [:cntrl:]]+$') && type(v) != map && type(v) != list && !string(v).matches(r'[[:cntrl:]]')"), \
	 "a label or an annotation is not valid; expected a key without a space or `=`, and a string of one line"}
#define POD_FIELDS_RULE(key) \
	{CEL_PAIRS("'" key "'", "k == 'status.podIP' ? " CEL_IS_IP("v") \
		   " : k == 'status.phase' ? v in ['Pending', 'Running', 'Succeeded', 'Failed', 'Unknown']" \
		   " : k in ['metadata.name', 'metadata.namespace', 'spec.nodeName'] && v.matches(r'^" OBJECT_NAME_REGEX "$')"), \
	 "`" key "` is not valid; expected a name in metadata.name, metadata.namespace or spec.nodeName, a phase in status.phase, or an address in status.podIP"}
/* The words of condition.c, but not its grammar. */
#define CONDITION_RULE(key) \
	{CEL_MATCH("'" key "'", "^(\\s|[()!]|==|!=|[<>]=?|&&|[|][|]|-?[0-9][0-9a-fA-FxXpP.+-]*|\"([^\"\\\\]|\\\\[abfnrtv\\\\\\x27\"])*\"|\\x27([^\\x27\\\\]|\\\\[abfnrtv\\\\\\x27\"])*\\x27" \
		   "|exitCode|stdout|true|false|not|and|or|contains|startsWith|endsWith|matches)*$") \
	 " && " CEL_EACH("'" key "'", "!v.matches(r'[=<>!&|(]\\s*$')"), \
	 "`" key "` is not a valid condition; expected e.g. `exitCode == 0` or `stdout contains \"ok\"`"}
/* clang-format on */

#endif
