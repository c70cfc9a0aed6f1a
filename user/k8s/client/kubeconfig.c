// SPDX-License-Identifier: GPL-2.0-only
/* kubeconfig.c: reads the configuration file of kubectl. */
#include "k8s/client/kube.h"

#include "lib/str/base64.h"
#include "lib/cleanup.h"
#include "lib/os/environment.h"
#include "lib/file.h"
#include "lib/str/suggest.h"
#include "spec/options/yaml.h"

#include <stdarg.h>
#include <string.h>

#define FILE_MAX (16 * 1024 * 1024)
#define NAMES_MAX 64 /* compared to find the nearest name */

struct kubeconfig_parser {
	const char *path;
	struct yaml yaml;
	struct kube_config c;
	struct error *err;
};

static __attribute__((format(printf, 3, 4))) int
parse_error(struct kubeconfig_parser *rd, const struct yaml_node *at, const char *fmt, ...)
{
	struct pos pos = at ? at->pos : (struct pos){1, 1, NULL};
	char message[512];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(message, sizeof(message), fmt, ap);
	va_end(ap);
	return err__set(rd->err, -EINVAL, "%s:%d:%d: %s", rd->path, pos.line, pos.col, message);
}

/* --- values ----------------------------------------------------------------------------------- */

/* Copy the string at @key, unless it is absent, null or empty, which kubectl treats alike. */
static int get_string(struct kubeconfig_parser *rd, const struct yaml_node *map, const char *key,
		      char **ret)
{
	const struct yaml_node *n = yaml__get(map, key);

	if (!n || yaml__is_null(n))
		return 0;
	if (n->kind != YAML_SCALAR)
		return parse_error(rd, n, "%s: expected a string", key);
	if (!*n->text)
		return 0;
	*ret = xstrdup(n->text);
	return 0;
}

static int get_bool(struct kubeconfig_parser *rd, const struct yaml_node *map, const char *key,
		    bool *ret)
{
	const struct yaml_node *n = yaml__get(map, key);

	if (!n || yaml__is_null(n))
		return 0;
	if (n->kind != YAML_SCALAR || !n->plain ||
	    (strcmp(n->text, "true") != 0 && strcmp(n->text, "false") != 0))
		return parse_error(rd, n, "%s: expected true or false", key);
	*ret = n->text[0] == 't';
	return 0;
}

/* The path of a file, relative to the directory of the kubeconfig. */
static int get_path(struct kubeconfig_parser *rd, const struct yaml_node *map, const char *key,
		    char **ret)
{
	const char *slash = strrchr(rd->path, '/');
	_cleanup_free_ char *text = NULL;
	int r = get_string(rd, map, key, &text);

	if (r || !text)
		return r;
	if (*text == '/' || !slash)
		*ret = TAKE_PTR(text);
	else
		*ret = xasprintf("%.*s/%s", (int)(slash - rd->path), rd->path, text);
	return 0;
}

/* PEM in base64, possibly with line breaks. */
static int get_data(struct kubeconfig_parser *rd, const struct yaml_node *map, const char *key,
		    char **ret)
{
	_cleanup_free_ char *text = NULL;
	size_t n = 0;
	ssize_t len;
	int r = get_string(rd, map, key, &text);

	if (r || !text)
		return r;
	for (size_t i = 0; text[i]; i++) {
		if (!strchr(" \t\r\n", text[i]))
			text[n++] = text[i];
	}
	*ret = xcalloc(1, n + 1);
	len = base64__decode(*ret, n, text, n);
	explicit_bzero(text, n);
	if (len <= 0 || strlen(*ret) != (size_t)len)
		return parse_error(rd, yaml__get(map, key), "%s: expected PEM in base64", key);
	return 0;
}

/* --- contexts and clusters -------------------------------------------------------------------- */

/* The mapping @inner of the entry @name in @list (contexts, clusters, users). */
static int find_named(struct kubeconfig_parser *rd, const char *list, const char *inner,
		      const char *name, const struct yaml_node *at, const struct yaml_node **ret)
{
	const struct yaml_node *all = yaml__get(rd->yaml.root, list);
	const char *names[NAMES_MAX];
	char hint[HINT_SIZE];
	size_t n = 0;

	if (all && !yaml__is_null(all) && all->kind != YAML_SEQUENCE)
		return parse_error(rd, all, "%s: expected a list", list);
	for (size_t i = 0; all && all->kind == YAML_SEQUENCE && i < all->n; i++) {
		const struct yaml_node *id = yaml__get(all->items[i], "name");
		const struct yaml_node *value = yaml__get(all->items[i], inner);

		if (!id || id->kind != YAML_SCALAR)
			return parse_error(rd, all->items[i], "%s: expected {name: ..., %s: {...}}",
					   list, inner);
		if (n < NAMES_MAX)
			names[n++] = id->text;
		if (strcmp(id->text, name) != 0)
			continue;
		if (value && !yaml__is_null(value) && value->kind != YAML_MAPPING)
			return parse_error(rd, value, "%s: expected a mapping", inner);
		*ret = value ? value : all->items[i];
		return 0;
	}
	return parse_error(rd, at ? at : all, "no %s `%s`%s", inner, name,
			   suggest__hint(name, names, n, hint));
}

static int read_cluster(struct kubeconfig_parser *rd, const struct yaml_node *map)
{
	struct kube_config *c = &rd->c;
	size_t len;
	int r;

	r = get_string(rd, map, "server", &c->server);
	if (r)
		return r;
	r = get_string(rd, map, "tls-server-name", &c->tls_name);
	if (r)
		return r;
	r = get_string(rd, map, "proxy-url", &c->proxy);
	if (r)
		return r;
	r = get_path(rd, map, "certificate-authority", &c->ca_file);
	if (r)
		return r;
	r = get_data(rd, map, "certificate-authority-data", &c->ca_data);
	if (r)
		return r;
	r = get_bool(rd, map, "insecure-skip-tls-verify", &c->insecure);
	if (r)
		return r;
	if (!c->server)
		return parse_error(rd, map, "the cluster has no `server`");
	if (strncmp(c->server, "https://", 8) != 0 && strncmp(c->server, "http://", 7) != 0)
		return parse_error(rd, yaml__get(map, "server"),
				   "server: expected a URL that starts with https:// or http://");
	for (len = strlen(c->server); c->server[len - 1] == '/'; len--)
		c->server[len - 1] = '\0';
	return 0;
}

/* --- users ------------------------------------------------------------------------------------ */

static int read_args(struct kubeconfig_parser *rd, const struct yaml_node *list,
		     struct kube_exec *x)
{
	if (!list || yaml__is_null(list))
		return 0;
	if (list->kind != YAML_SEQUENCE)
		return parse_error(rd, list, "args: expected a list");
	x->args = xcalloc(list->n + 1, sizeof(*x->args));
	for (size_t i = 0; i < list->n; i++) {
		if (list->items[i]->kind != YAML_SCALAR)
			return parse_error(rd, list->items[i], "args: expected a string");
		x->args[i] = xstrdup(list->items[i]->text);
	}
	return 0;
}

static int read_env(struct kubeconfig_parser *rd, const struct yaml_node *list, struct kube_exec *x)
{
	if (!list || yaml__is_null(list))
		return 0;
	if (list->kind != YAML_SEQUENCE)
		return parse_error(rd, list, "env: expected a list");
	x->env = xcalloc(list->n + 1, sizeof(*x->env));
	for (size_t i = 0; i < list->n; i++) {
		const struct yaml_node *name = yaml__get(list->items[i], "name");
		const struct yaml_node *value = yaml__get(list->items[i], "value");

		if (!name || name->kind != YAML_SCALAR || strchr(name->text, '=') ||
		    (value && value->kind != YAML_SCALAR))
			return parse_error(rd, list->items[i],
					   "env: expected {name: ..., value: ...}");
		x->env[i] = xasprintf("%s=%s", name->text, value ? value->text : "");
	}
	return 0;
}

static int read_exec(struct kubeconfig_parser *rd, const struct yaml_node *map)
{
	struct kube_exec *x = xcalloc(1, sizeof(*x));
	_cleanup_free_ char *path = NULL;
	int r;

	rd->c.exec = x;
	r = get_string(rd, map, "apiVersion", &x->api_version);
	if (r)
		return r;
	r = get_string(rd, map, "command", &x->command);
	if (r)
		return r;
	r = get_string(rd, map, "installHint", &x->hint);
	if (r)
		return r;
	r = get_bool(rd, map, "provideClusterInfo", &x->cluster);
	if (r)
		return r;
	r = read_args(rd, yaml__get(map, "args"), x);
	if (r)
		return r;
	r = read_env(rd, yaml__get(map, "env"), x);
	if (r)
		return r;
	if (!x->command)
		return parse_error(rd, map, "exec: expected a `command`");
	if (!x->api_version || strncmp(x->api_version, "client.authentication.k8s.io/", 29) != 0)
		return parse_error(rd, map,
				   "exec: expected apiVersion client.authentication.k8s.io/...");
	/*
	 * With a "/", it is relative to the kubeconfig's directory; otherwise it is found in $PATH.
	 */
	if (strchr(x->command, '/')) {
		r = get_path(rd, map, "command", &path);
		if (r)
			return r;
		free(x->command);
		x->command = TAKE_PTR(path);
	}
	return 0;
}

static int read_user(struct kubeconfig_parser *rd, const struct yaml_node *map)
{
	static const char *const unsupported[] = {"auth-provider", "as", "as-uid", "as-groups",
						  "as-user-extra"};
	const struct yaml_node *exec = yaml__get(map, "exec");
	struct kube_config *c = &rd->c;
	int r;

	/* Ignoring these settings would authenticate as a different user. */
	for (size_t i = 0; i < ARRAY_SIZE(unsupported); i++) {
		const struct yaml_node *n = yaml__get(map, unsupported[i]);

		if (n && !yaml__is_null(n))
			return parse_error(
				rd, n,
				"%s is not supported; expected a certificate, a token, a password or exec",
				unsupported[i]);
	}
	r = get_path(rd, map, "client-certificate", &c->cert_file);
	if (r)
		return r;
	r = get_path(rd, map, "client-key", &c->key_file);
	if (r)
		return r;
	r = get_data(rd, map, "client-certificate-data", &c->cert_data);
	if (r)
		return r;
	r = get_data(rd, map, "client-key-data", &c->key_data);
	if (r)
		return r;
	r = get_string(rd, map, "token", &c->token);
	if (r)
		return r;
	r = get_path(rd, map, "tokenFile", &c->token_file);
	if (r)
		return r;
	r = get_string(rd, map, "username", &c->user);
	if (r)
		return r;
	r = get_string(rd, map, "password", &c->password);
	if (r)
		return r;
	if ((c->cert_file || c->cert_data) && !c->key_file && !c->key_data)
		return parse_error(rd, map, "the user has a client-certificate but no client-key");
	if (!exec || yaml__is_null(exec))
		return 0;
	if (exec->kind != YAML_MAPPING)
		return parse_error(rd, exec, "exec: expected a mapping");
	return read_exec(rd, exec);
}

/* --- the file --------------------------------------------------------------------------------- */

static int read_root(struct kubeconfig_parser *rd, const char *context)
{
	const struct yaml_node *root = rd->yaml.root, *map = NULL, *part = NULL;
	const struct yaml_node *current = context ? NULL : yaml__get(root, "current-context");
	_cleanup_free_ char *cluster = NULL;
	_cleanup_free_ char *user = NULL;
	int r;

	if (root->kind != YAML_MAPPING)
		return parse_error(rd, root, "expected a mapping: this is not a kubeconfig");
	if (current && (current->kind != YAML_SCALAR || yaml__is_null(current)))
		current = NULL;
	context = context ? context : current ? current->text : "";
	if (!*context)
		return parse_error(rd, root, "it has no current-context; name one with --context");
	r = find_named(rd, "contexts", "context", context, current, &map);
	if (r)
		return r;
	r = get_string(rd, map, "cluster", &cluster);
	if (r)
		return r;
	r = get_string(rd, map, "user", &user);
	if (r)
		return r;
	r = get_string(rd, map, "namespace", &rd->c.ns);
	if (r)
		return r;
	if (!cluster)
		return parse_error(rd, map, "the context `%s` has no `cluster`", context);
	r = find_named(rd, "clusters", "cluster", cluster, yaml__get(map, "cluster"), &part);
	if (r)
		return r;
	r = read_cluster(rd, part);
	if (r)
		return r;
	if (!rd->c.ns)
		rd->c.ns = xstrdup("default");
	if (!user)
		return 0;
	r = find_named(rd, "users", "user", user, yaml__get(map, "user"), &part);
	if (r)
		return r;
	return read_user(rd, part);
}

int kube_config__parse(const char *path, const char *text, size_t len, const char *context,
		       struct kube_config *ret, struct error *err)
{
	struct kubeconfig_parser rd = {.path = path, .err = err};
	struct pos pos = {0};
	struct error cause = {0};
	int r = yaml__parse(text, len, &rd.yaml, &pos, &cause);

	if (r)
		return err__set(err, -EINVAL, "%s:%d:%d: %s", path, pos.line, pos.col, cause.msg);
	r = read_root(&rd, context);
	yaml__reset(&rd.yaml);
	if (r) {
		kube_config__reset(&rd.c);
		return r;
	}
	*ret = rd.c;
	return 0;
}

/* The first file of $KUBECONFIG that exists, or the default one. */
static int find_file(char **ret, struct error *err)
{
	const char *list = getenv("KUBECONFIG"), *home = environment__get("HOME");

	while (list && *list) {
		size_t len = strcspn(list, ":");
		char *path = xstrndup(list, len);

		list += len + (list[len] == ':');
		if (*path && (!*list || !access(path, R_OK))) {
			*ret = path;
			return 0;
		}
		free(path);
	}
	if (!home || !*home)
		return err__set(err, -ENOENT, "no kubeconfig: neither KUBECONFIG nor HOME is set");
	*ret = xasprintf("%s/.kube/config", home);
	return 0;
}

int kube_config__load(const char *path, const char *context, struct kube_config *ret,
		      struct error *err)
{
	_cleanup_free_ char *found = NULL;
	_cleanup_free_ char *text = NULL;
	size_t len = 0;
	int r = path ? 0 : find_file(&found, err);

	if (r)
		return r;
	path = path ? path : found;
	r = file__read(path, FILE_MAX, &text, &len);
	if (r)
		return err__set(err, r == -ENOENT ? r : -EINVAL, "%s: %s", path, strerror(-r));
	r = kube_config__parse(path, text, len, context, ret, err);
	explicit_bzero(text, len);
	return r;
}
