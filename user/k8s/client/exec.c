// SPDX-License-Identifier: GPL-2.0-only
/*
 * exec.c: credential plugins, as in the kubeconfigs of cloud providers (ExecCredential of
 * client.authentication.k8s.io). The command has a timeout and an empty stdin, and inherits our
 * stderr.
 */
#include "k8s/client/exec.h"
#include "k8s/client/json.h"

#include "lib/array.h"
#include "lib/str/base64.h"
#include "lib/cleanup.h"
#include "lib/os/environment.h"
#include "lib/json.h"
#include "lib/str/secret.h"
#include "systems/transport/program.h"

#include <string.h>
#include <sys/wait.h>

#define OUTPUT_MAX (1024 * 1024)

/* KUBERNETES_EXEC_INFO=..., the request to the plugin. */
static char *exec_info(const struct kube_config *c)
{
	json_auto_t *info = json_pack("{s:s, s:s, s:{s:b}}", "apiVersion", c->exec->api_version,
				      "kind", "ExecCredential", "spec", "interactive", 0);
	_cleanup_free_ char *ca = NULL, *text = NULL;

	if (c->exec->cluster && c->ca_data)
		ca = base64__encode(xmalloc(BASE64_SIZE(strlen(c->ca_data))), c->ca_data,
				    strlen(c->ca_data));
	if (c->exec->cluster)
		json_object_set_new(json_object_get(info, "spec"), "cluster",
				    json_pack("{s:s, s:s*, s:s*, s:b}", "server", c->server,
					      "tls-server-name", c->tls_name,
					      "certificate-authority-data", ca,
					      "insecure-skip-tls-verify", c->insecure));
	text = json_dumps(info, JSON_COMPACT);
	return xasprintf("KUBERNETES_EXEC_INFO=%s", text);
}

static bool overridden(const char *entry, char *const *env)
{
	size_t len = strcspn(entry, "=") + 1;

	if (!strncmp(entry, "KUBERNETES_EXEC_INFO=", 21))
		return true;
	for (size_t i = 0; env && env[i]; i++) {
		if (!strncmp(env[i], entry, len))
			return true;
	}
	return false;
}

/* The caller's environment, that of the configuration, and @info. Free only the vector. */
static char **build_env(const struct kube_exec *x, char *info)
{
	char **ours = environment__caller(), **env = NULL;
	size_t n = 0;

	for (; *ours; ours++)
		if (!overridden(*ours, x->env))
			*ARRAY_ADD(env, n) = *ours;
	for (size_t i = 0; x->env && x->env[i]; i++)
		*ARRAY_ADD(env, n) = x->env[i];
	*ARRAY_ADD(env, n) = info;
	ARRAY_ADD(env, n);
	return env;
}

static int run(const struct kube_exec *x, char **env, int64_t end_ns, char *text, size_t size,
	       size_t *ret_len, struct error *err)
{
	const char *hint = x->hint ? x->hint : "", *semicolon = x->hint ? "; " : "";
	_cleanup_free_ char **argv = NULL;
	struct program p;
	size_t n = 0;
	int r, status;

	*ARRAY_ADD(argv, n) = x->command;
	for (size_t i = 0; x->args && x->args[i]; i++)
		*ARRAY_ADD(argv, n) = x->args[i];
	ARRAY_ADD(argv, n);
	r = program__start_foreground(argv, env, &p);
	if (r)
		return err__set(err, -EINVAL, "exec: %s: %s%s%s", x->command, strerror(-r),
				semicolon, hint);
	r = program__collect(&p, end_ns, text, size, ret_len);
	status = program__kill(&p);
	if (r)
		return err__set(err, -EINVAL, "exec: %s: %s", x->command, strerror(-r));
	if (!WIFEXITED(status) || WEXITSTATUS(status))
		return err__set(err, -EINVAL, "exec: %s failed (%s %d)%s%s", x->command,
				WIFEXITED(status) ? "exit status" : "signal",
				WIFEXITED(status) ? WEXITSTATUS(status) : WTERMSIG(status),
				semicolon, hint);
	return 0;
}

/* Parse RFC 3339 in UTC; other formats are not used here. */
static int64_t parse_time(const char *s)
{
	struct tm tm = {0};
	const char *end = s ? strptime(s, "%Y-%m-%dT%H:%M:%S", &tm) : NULL;
	int64_t t = end ? (int64_t)timegm(&tm) : INT64_MAX;

	/* A time that overflows means that it does not expire. */
	return t < 0 ? 0 : t > INT64_MAX / NS_PER_S ? INT64_MAX : t * NS_PER_S;
}

static void replace(char **dst, const char *src)
{
	if (!src)
		return;
	secret__free(*dst);
	*dst = xstrdup(src);
}

int kube_exec__parse(const char *text, size_t len, struct kube_config *c, int64_t *ret_expires_ns,
		     struct error *err)
{
	json_auto_t *o = kube_json__load(text, len);
	const json_t *status = json_object_get(o, "status");
	const char *token = json__text(status, "token", NULL);
	const char *cert = json__text(status, "clientCertificateData", NULL);
	const char *key = json__text(status, "clientKeyData", NULL);

	if (strcmp(json__text(o, "kind", ""), "ExecCredential") != 0)
		return err__set(err, -EINVAL, "exec: expected an ExecCredential in JSON");
	if (!token && !(cert && key))
		return err__set(
			err, -EINVAL,
			"exec: the ExecCredential has neither a token nor a certificate with its key");
	replace(&c->token, token);
	replace(&c->cert_data, cert);
	replace(&c->key_data, key);
	*ret_expires_ns = parse_time(json__text(status, "expirationTimestamp", NULL));
	return 0;
}

struct plugin_output {
	char *text;
	size_t len;
};

static void cleanup_output(struct plugin_output *out)
{
	explicit_bzero(out->text, out->len);
	free(out->text);
}

int kube_exec__run(struct kube_config *c, int64_t timeout_ns, int64_t *ret_expires_ns,
		   struct error *err)
{
	_cleanup_free_ char *info = exec_info(c);
	_cleanup_free_ char **env = build_env(c->exec, info);
	_cleanup_(cleanup_output) struct plugin_output out = {.text = xmalloc(OUTPUT_MAX)};
	int r = run(c->exec, env, clock__now() + timeout_ns, out.text, OUTPUT_MAX, &out.len, err);

	if (r)
		return r;
	return kube_exec__parse(out.text, out.len, c, ret_expires_ns, err);
}
