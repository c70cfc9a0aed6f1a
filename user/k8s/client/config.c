// SPDX-License-Identifier: GPL-2.0-only
/* config.c: the in-cluster configuration, and the cleanup of a struct kube_config. */
#include "k8s/client/kube.h"

#include "lib/cleanup.h"
#include "lib/file.h"
#include "lib/str/secret.h"

#include <fcntl.h>
#include <string.h>

#define SERVICE_ACCOUNT "/var/run/secrets/kubernetes.io/serviceaccount"
#define NAMESPACE_MAX 256

static void free_strings(char **v)
{
	for (size_t i = 0; v && v[i]; i++)
		secret__free(v[i]);
	free(v);
}

static void kube_exec__free(struct kube_exec *x)
{
	if (!x)
		return;
	free(x->api_version);
	free(x->command);
	free(x->hint);
	free_strings(x->args);
	free_strings(x->env);
	free(x);
}

void kube_config__reset(struct kube_config *c)
{
	char *const plain[] = {c->server,   c->ns,	   c->ca_file,	c->cert_file,
			       c->key_file, c->token_file, c->tls_name, c->user};
	char *const secret[] = {c->ca_data, c->cert_data, c->key_data,
				c->token,   c->password,  c->proxy};

	for (size_t i = 0; i < ARRAY_SIZE(plain); i++)
		free(plain[i]);
	for (size_t i = 0; i < ARRAY_SIZE(secret); i++)
		secret__free(secret[i]);
	kube_exec__free(c->exec);
	*c = (struct kube_config){0};
}

/* "https://HOST:PORT" of the API server, from the environment of the pod. */
static int service_url(char **ret, struct error *err)
{
	const char *host = getenv("KUBERNETES_SERVICE_HOST");
	const char *port = getenv("KUBERNETES_SERVICE_PORT");
	bool v6 = host && strchr(host, ':');

	if (!host || !*host || !port || !*port)
		return err__set(
			err, -ENOENT,
			"not running in a pod: KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT are not set; use --kubeconfig");
	if (strspn(port, "0123456789") != strlen(port) || strlen(port) > 5 ||
	    strpbrk(host, "/?#@ \t\r\n"))
		return err__set(
			err, -EINVAL,
			"KUBERNETES_SERVICE_HOST `%s` and KUBERNETES_SERVICE_PORT `%s` are not an address and port",
			host, port);
	*ret = xasprintf("https://%s%s%s:%s", v6 ? "[" : "", host, v6 ? "]" : "", port);
	return 0;
}

/* The path of a file of the service account, or NULL with errno if it is not readable. */
static char *account_file(const char *root, const char *name)
{
	char *path = xasprintf("%s/%s", root, name);

	if (!access(path, R_OK))
		return path;
	free(path);
	return NULL;
}

static char *account_namespace(const char *root)
{
	_cleanup_free_ char *path = account_file(root, "namespace");
	char *text;
	size_t len;

	if (!path || file__read(path, NAMESPACE_MAX, &text, &len))
		return xstrdup("default");
	text[strcspn(text, " \t\r\n")] = '\0';
	return text;
}

int kube_config__in_cluster(const char *root, struct kube_config *ret, struct error *err)
{
	_cleanup_free_ char *server = NULL, *token_file = NULL;
	int r = service_url(&server, err);

	if (r)
		return r;
	root = root ? root : SERVICE_ACCOUNT;
	token_file = account_file(root, "token");
	if (!token_file)
		return err__set(err, -ENOENT, "%s/token: %s; does the pod have a service account?",
				root, strerror(errno));
	*ret = (struct kube_config){
		.server = TAKE_PTR(server),
		.token_file = TAKE_PTR(token_file),
		.ca_file = account_file(root, "ca.crt"),
		.ns = account_namespace(root),
		.proxy = xstrdup(""),
	};
	return 0;
}
