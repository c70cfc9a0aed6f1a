// SPDX-License-Identifier: GPL-2.0-only
#include "inject/selection/members_file.h"

#include "lib/array.h"
#include "lib/algo/binary_search.h"
#include "lib/cleanup.h"
#include "lib/os/privilege.h"
#include "lib/clock.h"
#include "lib/compare.h"
#include "lib/json.h"
#include "lib/str/suggest.h"
#include "lib/addr.h"

#include <fcntl.h>
#include <limits.h>
#include <string.h>
#include <sys/inotify.h>

/* The state of parsing a file. The result replaces the members only if the whole file is valid. */
struct members_parser {
	struct members_file *m;
	char where[64]; /* path of the JSON value being parsed: endpoints[0].pods[1] */
	struct member_pod *pods;
	size_t n_pods;
	struct chaos_addr *exempt;
	size_t n_exempt;
	struct error *err;
};

static void free_pods(struct member_pod *v, size_t n)
{
	for (size_t i = 0; i < n; i++)
		free(v[i].ips);
	free(v);
}

static void members_parser__reset(struct members_parser *parser)
{
	free_pods(parser->pods, parser->n_pods);
	free(parser->exempt);
}

static int invalid(const struct members_parser *parser, const char *field, const char *expected)
{
	return err__set(parser->err, -EINVAL, "%s: %s%s%s%sexpected %s", parser->m->path,
			parser->where, *parser->where && *field ? "." : "", field,
			*parser->where || *field ? ": " : "", expected);
}

/* Returns the interned copy of @name. */
static const char *intern_label(struct members_file *m, const char *name)
{
	uint32_t id = intern__put(&m->label_ids, name, strlen(name));

	if (id == m->n_labels)
		*ARRAY_ADD(m->labels, m->n_labels) = xstrdup(name);
	return m->labels[id];
}

static int parse_addresses(const struct members_parser *parser, const json_t *a, const char *field,
			   struct chaos_addr **ret, size_t *ret_n)
{
	_cleanup_free_ struct chaos_addr *v = xcalloc(json_array_size(a) + 1, sizeof(*v));
	const json_t *s;
	size_t i;

	if (a && !json_is_array(a))
		return invalid(parser, field, "a list of addresses");
	json_array_foreach(a, i, s) {
		char expected[128];

		if (json_is_string(s) && !addr__parse(json_string_value(s), &v[i]))
			continue;
		snprintf(expected, sizeof(expected), "an address, not `%.64s`",
			 json_is_string(s) ? json_string_value(s) : "that");
		return invalid(parser, field, expected);
	}
	*ret = TAKE_PTR(v);
	*ret_n = json_array_size(a);
	return 0;
}

static int parse_pod(struct members_parser *parser, const json_t *o, size_t endpoint,
		     size_t selector)
{
	struct member_pod p = {.endpoint = endpoint,
			       .selector = selector,
			       .ns = json__text(o, "namespace", NULL),
			       .name = json__text(o, "name", NULL),
			       .uid = json__text(o, "uid", ""),
			       .containers = json_object_get(o, "containers"),
			       .contested = json__text(o, "contested", NULL),
			       .subnets = json_object_get(o, "subnets")};
	const char *instance = json__text(o, "place", "");
	const json_t *here = json_object_get(o, "here");
	int r;

	if (!*instance || strlen(instance) > MEMBERS_INSTANCE_MAX)
		return invalid(parser, "place", "a name");
	if (!*p.uid)
		return invalid(parser, "uid", "the pod's UID");
	if (!p.ns || !p.name)
		return invalid(parser, p.ns ? "name" : "namespace", "a string");
	if (!json_is_boolean(here))
		return invalid(parser, "here", "true or false");
	p.here = json_is_true(here);
	p.exempt_ports = json_is_true(json_object_get(o, "exempt_ports"));
	p.own = json_is_true(json_object_get(o, "own"));
	p.instance = intern_label(parser->m, instance);
	r = parse_addresses(parser, json_object_get(o, "ips"), "ips", &p.ips, &p.n_ips);
	if (r)
		return r;
	p.server_ip = (size_t)json__integer(o, "server_ip", 0);
	if (p.server_ip >= p.n_ips)
		p.server_ip = 0;
	*ARRAY_ADD(parser->pods, parser->n_pods) = p;
	return 0;
}

static int find_endpoint(const struct members_parser *parser, const char *name, size_t *ret)
{
	const struct experiment *e = parser->m->e;
	_cleanup_free_ const char **names = xcalloc(e->n_endpoints + 1, sizeof(*names));
	char hint[HINT_SIZE], expected[256];

	for (size_t i = 0; i < e->n_endpoints; i++) {
		names[i] = e->endpoints[i].name;
		if (strcmp(names[i], name) != 0)
			continue;
		*ret = i;
		return 0;
	}
	snprintf(expected, sizeof(expected), "an endpoint of the experiment, not `%.64s`%s", name,
		 suggest__hint(name, names, e->n_endpoints, hint));
	return invalid(parser, "endpoint", expected);
}

static int parse_endpoint(struct members_parser *parser, const json_t *o, size_t at)
{
	const char *name = json__text(o, "endpoint", NULL);
	const json_t *n = json_object_get(o, "selector"), *pods = json_object_get(o, "pods"), *pod;
	const struct endpoint *ep;
	size_t endpoint = 0, i;
	int r;

	snprintf(parser->where, sizeof(parser->where), "endpoints[%zu]", at);
	if (!name)
		return invalid(parser, "endpoint", "a name");
	r = find_endpoint(parser, name, &endpoint);
	if (r)
		return r;
	ep = &parser->m->e->endpoints[endpoint];
	if (!json_is_integer(n) || json_integer_value(n) < 0 ||
	    (size_t)json_integer_value(n) >= ep->n_selectors)
		return invalid(parser, "selector", "the number of one of its selectors, from 0 on");
	if (ep->selectors[json_integer_value(n)].kind != SELECTOR_PODS && !parser->m->e->has_ssh)
		return invalid(parser, "selector", "the number of a `pods:` selector");
	if (!json_is_array(pods))
		return invalid(parser, "pods", "a list");
	json_array_foreach(pods, i, pod) {
		snprintf(parser->where, sizeof(parser->where), "endpoints[%zu].pods[%zu]", at, i);
		r = parse_pod(parser, pod, endpoint, (size_t)json_integer_value(n));
		if (r)
			return r;
	}
	return 0;
}

static int by_selector(const void *a, const void *b)
{
	const struct member_pod *x = a, *y = b;

	return COMPARE_2(endpoint, selector) ?: strcmp(x->instance, y->instance) ?: strcmp(x->uid, y->uid);
}

static int parse_root(struct members_parser *parser, const json_t *root)
{
	const json_t *endpoints = json_object_get(root, "endpoints"), *o;
	size_t i;
	int r = 0;

	if (!json_is_object(root))
		return invalid(parser, "", "an object");
	if (!json_is_array(endpoints))
		return invalid(parser, "endpoints", "a list");
	json_array_foreach(endpoints, i, o) {
		r = parse_endpoint(parser, o, i);
		if (r)
			return r;
	}
	parser->where[0] = 0;
	r = parse_addresses(parser, json_object_get(root, "exempt"), "exempt", &parser->exempt,
			    &parser->n_exempt);
	if (r)
		return r;
	if (parser->n_pods)
		qsort(parser->pods, parser->n_pods, sizeof(*parser->pods), by_selector);
	return 0;
}

/* Replaces the members with those of @root if it is valid. */
static int apply(struct members_file *m, json_t *root, struct error *err)
{
	_cleanup_(members_parser__reset) struct members_parser parser = {.m = m, .err = err};
	int r = parse_root(&parser, root);

	if (r)
		return r;
	free_pods(m->pods, m->n_pods);
	free(m->exempt);
	json_decref(m->root);
	m->root = json_incref(root);
	m->pods = TAKE_PTR(parser.pods);
	m->n_pods = parser.n_pods;
	m->exempt = TAKE_PTR(parser.exempt);
	m->n_exempt = parser.n_exempt;
	m->start_ns = json__integer(root, "start_ns", 0);
	m->off_since_ns = json__integer(json_object_get(root, "off"), "since_ns", 0);
	m->limits.queue = (uint64_t)json__integer(json_object_get(root, "limits"), "queue", 0);
	m->limits.heap = (uint64_t)json__integer(json_object_get(root, "limits"), "heap", 0);
	m->limits.run = (uint64_t)json__integer(json_object_get(root, "limits"), "run", 0);
	m->generation++;
	parser.n_pods = 0;
	return 0;
}

static int load(struct members_file *m, struct error *err)
{
	_cleanup_close_ int fd =
		privilege__open_as_user(m->path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	_cleanup_fclose_ FILE *f = NULL;
	json_auto_t *root = NULL;
	json_error_t je;

	if (fd < 0 || fstat(fd, &m->read) < 0)
		return err__set(err, -errno, "cannot read `%s`: %s", m->path, strerror(errno));
	if (!S_ISREG(m->read.st_mode) || m->read.st_size > MEMBERS_FILE_MAX)
		return err__set(err, -EINVAL, "%s: expected a file of at most %d MiB", m->path,
				MEMBERS_FILE_MAX >> 20);
	f = fdopen(fd, "r");
	if (!f)
		return err__set(err, -errno, "cannot read `%s`: %s", m->path, strerror(errno));
	TAKE_FD(fd);
	/* json_loadfd() would make a system call for each byte. */
	root = json_loadf(f, JSON_REJECT_DUPLICATES, &je);
	if (!root)
		return err__set(err, -EINVAL, "%s:%d:%d: %s", m->path, je.line, je.column, je.text);
	return apply(m, root, err);
}

/* Watches the directory, because each update replaces the file. */
static int watch(const struct members_file *m)
{
	int fd = inotify_init1(IN_CLOEXEC | IN_NONBLOCK);
	char dir[PATH_MAX];

	if (fd < 0)
		return -1;
	snprintf(dir, sizeof(dir), "%.*s", (int)(m->name - m->path), m->path);
	if (inotify_add_watch(fd, *dir ? dir : ".", IN_MOVED_TO | IN_CLOSE_WRITE) < 0)
		return safe_close(fd);
	return fd;
}

int members_file__open(const char *path, const struct experiment *e, struct members_file **ret,
		       struct error *err)
{
	struct members_file *m = xcalloc(1, sizeof(*m));
	char *slash;
	int r;

	*m = (struct members_file){.e = e, .path = xstrdup(path), .inotify = -1};
	slash = strrchr(m->path, '/');
	m->name = slash ? slash + 1 : m->path;
	/* Watch first, so that no change is missed while the file is read. */
	m->inotify = watch(m);
	r = load(m, err);
	if (r) {
		members_file__close(m);
		return r;
	}
	*ret = m;
	return 0;
}

void members_file__close(struct members_file *m)
{
	if (!m)
		return;
	safe_close(m->inotify);
	free_pods(m->pods, m->n_pods);
	free(m->exempt);
	json_decref(m->root);
	for (size_t i = 0; i < m->n_labels; i++)
		free(m->labels[i]);
	free(m->labels);
	intern__reset(&m->label_ids);
	free(m->path);
	free(m);
}

bool members_file__drain(struct members_file *m)
{
	union {
		struct inotify_event e;
		char bytes[4096];
	} buf;
	bool any = false;
	ssize_t n;

	while ((n = read(m->inotify, &buf, sizeof(buf))) > 0)
		for (ssize_t at = 0; at < n;) {
			const struct inotify_event *e = (const void *)(buf.bytes + at);

			any |= (e->mask & IN_Q_OVERFLOW) || (e->len && !strcmp(e->name, m->name));
			at += (ssize_t)(sizeof(*e) + e->len);
		}
	return any;
}

static bool is_same(const struct stat *a, const struct stat *b)
{
	return a->st_dev == b->st_dev && a->st_ino == b->st_ino && a->st_size == b->st_size &&
	       timespec_ns(&a->st_mtim) == timespec_ns(&b->st_mtim);
}

int members_file__reload(struct members_file *m, struct error *err)
{
	struct stat st;
	int r;

	/* If the file is missing now, there will be an event when it reappears. */
	if (stat(m->path, &st) < 0 || is_same(&st, &m->read))
		return 0;
	r = load(m, err);
	if (r)
		return r;
	return 1;
}

const struct member_pod *members_file__pods(const struct members_file *m, size_t endpoint,
					    size_t selector, size_t *ret_n)
{
	const struct member_pod key = {
		.endpoint = endpoint, .selector = selector, .instance = "", .uid = ""};
	size_t from = LOWER_BOUND(m->n_pods, i, by_selector(&m->pods[i], &key) < 0), to = from;

	while (to < m->n_pods && m->pods[to].endpoint == endpoint &&
	       m->pods[to].selector == selector)
		to++;
	*ret_n = to - from;
	return m->pods + from;
}
