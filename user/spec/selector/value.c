// SPDX-License-Identifier: GPL-2.0-only
/* value.c: validates and sets the criteria of a struct selector_query. */
#include "spec/selector/selector.h"

#include "lib/array.h"
#include "lib/algo/binary_search.h"
#include "lib/cleanup.h"
#include "lib/units.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <limits.h>
#include <net/if.h>
#include <string.h>

/* linux/threads.h: PID_MAX_LIMIT of 64-bit kernels; no pid reaches it. */
#define PID_LIMIT (4 * 1024 * 1024)
/* TASK_COMM_LEN without the NUL. */
#define COMM_MAX 15
/* The maximum length of a process's arguments in a snapshot. */
#define ARGS_MAX (16 * 1024)
/* UNIT_NAME_MAX of systemd, with the NUL. */
#define UNIT_MAX 256
/* The maximum length of a DNS subdomain, and so of Kubernetes names. Also used for other names. */
#define NAME_MAX_LEN 253

/* --- strings ---------------------------------------------------------------------------------- */

/* The length of @s when truncated to at most @max bytes at a character boundary. */
static int truncated_len(const char *s, size_t max)
{
	size_t n = strnlen(s, max);

	while (n && ((unsigned char)s[n] & 0xc0) == 0x80)
		n--;
	return (int)n;
}

/* The length of the prefix of @s that messages show. */
static int shown_len(const char *s)
{
	return truncated_len(s, 48);
}

static int invalid_value(const char *value, const char *what, const char *expected,
			 struct error *err)
{
	return err__set(err, -EINVAL, "`%.*s` is not a valid %s; expected %s", shown_len(value),
			value, what, expected);
}

static bool has_control(const char *s)
{
	for (; *s; s++)
		if (iscntrl((unsigned char)*s))
			return true;
	return false;
}

static bool is_nonempty(const char *s)
{
	return *s;
}

/* --- processes -------------------------------------------------------------------------------- */

static int check_comm(const char *s, struct error *err)
{
	if (strlen(s) <= COMM_MAX)
		return 0;
	return err__set(
		err, -EINVAL,
		"`%.*s` is longer than the %d bytes that the kernel keeps of a process name; expected `%.*s`, or a match by exe",
		shown_len(s), s, COMM_MAX, truncated_len(s, COMM_MAX), s);
}

/* True if the path @s has a `.` or `..` component, or an empty one that is not the last. */
static bool has_dot_component(const char *s)
{
	for (const char *p = s; *p;) {
		size_t n;

		p += *p == '/';
		n = strcspn(p, "/");
		if ((!n && *p) || (n == 1 && *p == '.') || (n == 2 && !strncmp(p, "..", 2)))
			return true;
		p += n;
	}
	return false;
}

static bool is_exe(const char *s)
{
	size_t len = strlen(s);

	return len && len < PATH_MAX && s[len - 1] != '/' && (*s == '/' || !strchr(s, '/')) &&
	       !has_dot_component(s);
}

static int check_args(const char *s, struct error *err)
{
	if (*s && strlen(s) <= ARGS_MAX)
		return 0;
	return err__set(err, -EINVAL,
			"%s glob; expected a pattern for the arguments, e.g. *--name n1*",
			*s ? "too long a" : "an empty");
}

static bool is_user(const char *s)
{
	uint64_t uid;

	/* (uid_t)-1 is not a valid user ID. */
	return *s && *s != '-' && strlen(s) <= NAME_MAX_LEN && !has_control(s) &&
	       !strpbrk(s, ":/ ") &&
	       (strspn(s, "0123456789") != strlen(s) || units__unsigned(s, UINT32_MAX - 1, &uid));
}

/* --- cgroups, units, containers, pods --------------------------------------------------------- */

static int check_cgroup(const char *s, struct error *err)
{
	return !*s || *s == '/'
		       ? 0
		       : err__set(
				 err, -EINVAL,
				 "`%.*s` is a relative path; expected `/%.*s`, from the root of the cgroup tree",
				 shown_len(s), s, shown_len(s), s);
}

static bool is_cgroup(const char *s)
{
	return *s && strlen(s) < PATH_MAX && !has_dot_component(s) && !has_control(s);
}

static int check_unit(const char *s, struct error *err)
{
	return strpbrk(s, "[]{}")
		       ? invalid_value(s, "glob", "`*` for any string and `?` for one character",
				       err)
		       : 0;
}

static bool is_unit(const char *s)
{
	return *s && strlen(s) < UNIT_MAX && !strchr(s, '/') && !has_control(s);
}

static bool is_object_name(const char *s)
{
	return *s && strlen(s) <= NAME_MAX_LEN && !strchr(s, '/') && !has_control(s) &&
	       !isspace((unsigned char)*s);
}

static bool is_container(const char *s)
{
	const bool label =
		strchr(s, '=') && *s != '=' && strlen(s) <= NAME_MAX_LEN && !has_control(s);

	return label || is_object_name(s);
}

static bool is_compose(const char *s)
{
	const char *slash = strchr(s, '/');

	return slash && slash != s && is_object_name(slash + 1) && strlen(s) <= NAME_MAX_LEN &&
	       !has_control(s) && !strpbrk(s, "= ");
}

static bool is_container_id(const char *s)
{
	size_t len = strlen(s);

	return len && len <= 64 && strspn(s, "0123456789abcdef") == len;
}

static bool is_pod_path(const char *s)
{
	const char *slash = strchr(s, '/');
	_cleanup_free_ char *ns = slash ? xstrndup(s, (size_t)(slash - s)) : NULL;

	return ns && is_object_name(ns) && is_object_name(slash + 1);
}

static bool is_phase(const char *s)
{
	for (size_t i = 0; i < ARRAY_SIZE(pod_phase_names); i++)
		if (!strcmp(s, pod_phase_names[i]))
			return true;
	return false;
}

static bool is_ip(const char *s)
{
	uint8_t addr[16];

	return inet_pton(AF_INET, s, addr) == 1 || inet_pton(AF_INET6, s, addr) == 1;
}

/* Inserts @s into the sorted @list, unless it is already there. */
static void add_sorted(char ***list, size_t *n, const char *s)
{
	size_t at = LOWER_BOUND(*n, i, strcmp((*list)[i], s) < 0);
	char **v;

	if (at < *n && !strcmp((*list)[at], s))
		return;
	ARRAY_ADD(*list, *n);
	v = *list;
	memmove(&v[at + 1], &v[at], (*n - 1 - at) * sizeof(*v));
	v[at] = xstrdup(s);
}

/* KEY=VALUE, at most @max bytes */
static bool is_pair(const char *s, size_t max)
{
	size_t key = strcspn(s, "=");

	return key && s[key] && strlen(s) <= max && !has_control(s) && strcspn(s, " ") >= key;
}

static bool is_label(const char *s)
{
	return is_pair(s, 4 * NAME_MAX_LEN);
}

/* TotalAnnotationSizeLimitB of Kubernetes. */
static bool is_annotation(const char *s)
{
	return is_pair(s, 256 * 1024);
}

int selector_query__add_expression(struct selector_query *t, const char *key,
				   enum label_operator op, const char *const *values,
				   size_t n_values, struct error *err)
{
	bool listed = op == OPERATOR_IN || op == OPERATOR_NOT_IN;
	struct label_requirement *x;

	if (!*key || strlen(key) > 2 * NAME_MAX_LEN || has_control(key) || strpbrk(key, " ="))
		return invalid_value(key, "label key", "e.g. app or app.kubernetes.io/name", err);
	if (listed != (n_values > 0))
		return err__set(err, -EINVAL,
				listed ? "%s needs values, e.g. [web, db]"
				       : "%s takes no values; expected none, or In or NotIn",
				label_operator_names[op]);
	x = ARRAY_ADD(t->expressions, t->n_expressions);
	*x = (struct label_requirement){.op = op, .key = xstrdup(key)};
	for (size_t i = 0; i < n_values; i++)
		add_sorted(&x->values, &x->n_values, values[i]);
	return 0;
}

/* --- networks --------------------------------------------------------------------------------- */

static bool is_netns(const char *s)
{
	return *s && strlen(s) < PATH_MAX && (*s == '/' || !strchr(s, '/')) &&
	       strcmp(s, ".") != 0 && strcmp(s, "..") != 0 && !has_control(s);
}

/* dev_valid_name() of the kernel, and no control characters. */
static bool is_device(const char *s)
{
	bool ok = *s && strlen(s) < IFNAMSIZ && strcmp(s, ".") != 0 && strcmp(s, "..") != 0;

	for (const char *p = s; ok && *p; p++)
		ok = *p != '/' && *p != ':' && !isspace((unsigned char)*p) &&
		     !iscntrl((unsigned char)*p);
	return ok;
}

/* Clears the bits of @addr (@size bytes) after the first @len. Returns true if any was set. */
static bool mask_host_bits(uint8_t *addr, size_t size, unsigned int len)
{
	bool any = false;

	for (size_t i = 0; i < size; i++) {
		unsigned int keep = len > i * 8 ? len - (unsigned int)i * 8 : 0;
		uint8_t mask = keep >= 8 ? 0xff : (uint8_t)(0xff00 >> keep);

		any |= (addr[i] & ~mask) != 0;
		addr[i] &= mask;
	}
	return any;
}

/* An address without a prefix length is a /32 or /128. */
static int set_cidr(struct selector_query *t, const char *s, struct error *err)
{
	char text[INET6_ADDRSTRLEN];
	const char *slash = strchr(s, '/');
	size_t n = slash ? (size_t)(slash - s) : strlen(s);
	uint8_t addr[16] = {0};
	unsigned int bits;
	uint64_t len;
	int family;

	if (n >= sizeof(text))
		return invalid_value(s, "network", "e.g. 10.0.0.0/8 or fd00::/8", err);
	memcpy(text, s, n);
	text[n] = '\0';
	family = strchr(text, ':') ? AF_INET6 : AF_INET;
	bits = family == AF_INET6 ? 128 : 32;
	if (inet_pton(family, text, addr) != 1)
		return invalid_value(s, "network", "e.g. 10.0.0.0/8 or fd00::/8", err);
	len = bits;
	if (slash && !units__unsigned(slash + 1, bits, &len))
		return err__set(err, -EINVAL, "`%.*s` has no prefix length; expected /0 to /%u",
				shown_len(s), s, bits);
	if (mask_host_bits(addr, bits / 8, (unsigned int)len))
		return err__set(err, -EINVAL,
				"`%.*s` has bits set past its prefix; the network is `%s/%u`",
				shown_len(s), s, inet_ntop(family, addr, text, sizeof(text)),
				(unsigned int)len);
	t->family = (uint8_t)family;
	t->prefixlen = (uint8_t)len;
	memcpy(t->addr, addr, sizeof(addr));
	return 0;
}

/* --- keys ------------------------------------------------------------------------------------- */

/* The valid strings for a key. @precheck runs first and has its own error message. */
struct value_format {
	bool (*is_valid)(const char *s);
	const char *what, *expected;
	int (*precheck)(const char *s, struct error *err);
	bool by_key; /* KEY=VALUE, with unique keys in a list */
};

static int check_field(const char *s, struct error *err);

static const struct value_format
	comm = {is_nonempty, "process name", "e.g. etcd", check_comm},
	exe = {is_exe, "program", "an absolute path, or a name without `/`"},
	args = {is_nonempty, .precheck = check_args},
	user = {is_user, "user", "a name or a number, e.g. postgres or 106"},
	cgroup = {is_cgroup, "cgroup", "a path such as /system.slice/nginx.service", check_cgroup},
	unit = {is_unit, "unit", "a name or a glob, e.g. nginx.service or web-*", check_unit},
	container = {is_container, "container",
		     "a name, a glob, an ID prefix, or a label as KEY=VALUE"},
	compose = {is_compose, "compose service", "PROJECT/SERVICE, or PROJECT/* for all"},
	container_id = {is_container_id, "container ID", "1 to 64 of 0-9 and a-f"},
	pod_container = {is_object_name, "container name", "its name"},
	pod = {is_object_name, "pod", "its name, e.g. web-0"},
	pod_path = {is_pod_path, "pod", "NAMESPACE/NAME, e.g. shop/web-0"},
	pod_namespace = {is_object_name, "pod namespace", "its name, e.g. shop"},
	label = {is_label, "label", "KEY=VALUE", .by_key = true},
	annotation = {is_annotation, "annotation", "KEY=VALUE", .by_key = true},
	field = {is_label, "field", "KEY=VALUE", check_field, true},
	node = {is_object_name, "node", "its name"},
	phase = {is_phase, "pod phase", "Pending, Running, Succeeded, Failed or Unknown"},
	ip = {is_ip, "pod address", "e.g. 10.1.0.7"},
	netns = {is_netns, "network namespace", "a name, a path or a pid"},
	device = {is_device, "interface", "e.g. eth0, at most 15 characters"};

static int check(const struct value_format *f, const char *s, struct error *err)
{
	int r = f->precheck ? f->precheck(s, err) : 0;

	if (r)
		return r;
	return f->is_valid(s) ? 0 : invalid_value(s, f->what, f->expected, err);
}

static int check_field(const char *s, struct error *err)
{
	static const struct value_format *const formats[] = {
		[FIELD_NAME] = &pod,  [FIELD_NAMESPACE] = &pod_namespace,
		[FIELD_NODE] = &node, [FIELD_PHASE] = &phase,
		[FIELD_IP] = &ip,
	};
	size_t key = strcspn(s, "=");

	for (size_t i = 0; i < ARRAY_SIZE(formats); i++)
		if (s[key] && strlen(pod_field_names[i]) == key &&
		    !strncmp(s, pod_field_names[i], key))
			return check(formats[i], s + key + 1, err);
	return invalid_value(
		s, "pod field",
		"metadata.name, metadata.namespace, spec.nodeName, status.phase or status.podIP",
		err);
}

static int set_pid(struct selector_query *t, const char *s, struct error *err)
{
	uint64_t pid;

	if (!units__unsigned(s, PID_LIMIT - 1, &pid) || !pid)
		return invalid_value(s, "process id", "a number from 1 to 4194303", err);
	t->pid = (pid_t)pid;
	return 0;
}

static int add(const struct value_format *f, char ***list, size_t *n, const char *s,
	       struct error *err)
{
	size_t key = strcspn(s, "=");

	for (size_t i = 0; i < *n && f->by_key; i++)
		if (!strncmp((*list)[i], s, key + 1))
			return err__set(
				err, -EINVAL,
				"%s `%.*s` has two values; expected one, since all must match",
				f->what, (int)key, s);
	add_sorted(list, n, s);
	return 0;
}

/* A member that is a string, or a list of strings. */
#define TEXT(member) offsetof(struct selector_query, member), 0, NULL
#define LIST(member) \
	offsetof(struct selector_query, member), offsetof(struct selector_query, n_##member), NULL
#define SET(function) NULL, 0, 0, function

static const struct {
	const struct value_format *format;
	size_t at, n; /* offsets of the member and, for a list, of its length */
	int (*set)(struct selector_query *t, const char *s, struct error *err);
} keys[N_SELECTOR_KEYS] = {
	[SELECTOR_KEY_PID] = {SET(set_pid)},
	[SELECTOR_KEY_COMM] = {&comm, TEXT(comm)},
	[SELECTOR_KEY_EXE] = {&exe, TEXT(exe)},
	[SELECTOR_KEY_ARGS] = {&args, TEXT(args)},
	[SELECTOR_KEY_USER] = {&user, TEXT(user)},
	[SELECTOR_KEY_CGROUP] = {&cgroup, TEXT(name)},
	[SELECTOR_KEY_UNIT] = {&unit, TEXT(name)},
	[SELECTOR_KEY_CONTAINER] = {&container, TEXT(name)},
	[SELECTOR_KEY_CONTAINER_COMPOSE] = {&compose, TEXT(name)},
	[SELECTOR_KEY_CONTAINER_ID] = {&container_id, TEXT(name)},
	[SELECTOR_KEY_CONTAINER_POD] = {&pod, TEXT(pod)},
	[SELECTOR_KEY_POD] = {&pod, TEXT(name)},
	[SELECTOR_KEY_POD_NAMESPACE] = {&pod_namespace, TEXT(pod_namespace)},
	[SELECTOR_KEY_POD_NODE] = {&node, TEXT(node)},
	[SELECTOR_KEY_POD_LABEL] = {&label, LIST(labels)},
	[SELECTOR_KEY_POD_NAMESPACES] = {&pod_namespace, LIST(namespaces)},
	[SELECTOR_KEY_PODS] = {&pod_path, LIST(pods)},
	[SELECTOR_KEY_POD_DEVICE] = {&device, TEXT(device)},
	[SELECTOR_KEY_POD_CONTAINER] = {&pod_container, TEXT(container)},
	[SELECTOR_KEY_POD_ANNOTATION] = {&annotation, LIST(annotations)},
	[SELECTOR_KEY_POD_NODES] = {&node, LIST(nodes)},
	[SELECTOR_KEY_POD_NODE_LABEL] = {&label, LIST(node_labels)},
	[SELECTOR_KEY_POD_PHASE] = {&phase, LIST(phases)},
	[SELECTOR_KEY_POD_FIELD] = {&field, LIST(fields)},
	[SELECTOR_KEY_NETNS] = {&netns, TEXT(name)},
	[SELECTOR_KEY_CIDR] = {SET(set_cidr)},
	[SELECTOR_KEY_DEVICE] = {&device, TEXT(name)},
	[SELECTOR_KEY_DEVICE_NETNS] = {&netns, TEXT(netns)},
};

int selector_query__set(struct selector_query *t, enum selector_key key, const char *value,
			struct error *err)
{
	char *member = (char *)t + keys[key].at, **text = (char **)member;
	int r;

	if (keys[key].set)
		return keys[key].set(t, value, err);
	r = check(keys[key].format, value, err);
	if (r)
		return r;
	if (keys[key].n)
		return add(keys[key].format, (char ***)member, (size_t *)((char *)t + keys[key].n),
			   value, err);
	free(*text);
	*text = xstrdup(value);
	/* Strip a trailing slash. */
	if (key == SELECTOR_KEY_CGROUP && (*text)[1] && (*text)[strlen(value) - 1] == '/')
		(*text)[strlen(value) - 1] = '\0';
	t->by_id |= key == SELECTOR_KEY_CONTAINER_ID;
	return 0;
}
