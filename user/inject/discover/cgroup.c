// SPDX-License-Identifier: GPL-2.0-only
/*
 * cgroup.c: derives the unit, container and pod from the path of a cgroup. The names are those of
 * systemd.unit(5), and:
 *   podman, CRI-O  libpod-ID.scope, crio-ID.scope (without the suffix with cgroupfs)
 *   Docker         docker-ID.scope or /docker/ID
 *   containerd     cri-containerd-ID.scope
 *   kubelet        kubepods-CLASS-podUID.slice (UID with _) or kubepods/CLASS/podUID
 */
#include "inject/discover/cgroup.h"

#include "lib/cleanup.h"
#include "lib/str/glob.h"

#include <string.h>

enum { HEX_ID = 64, COMPONENT = 256 };

struct path_component {
	const char *s;
	size_t n;
};

static bool is(const struct path_component *p, const char *word)
{
	return p->n == strlen(word) && memcmp(p->s, word, p->n) == 0;
}

static bool starts_with(const struct path_component *p, const char *prefix)
{
	size_t n = strlen(prefix);

	return p->n >= n && memcmp(p->s, prefix, n) == 0;
}

static bool ends_with(const struct path_component *p, const char *suffix)
{
	size_t n = strlen(suffix);

	return p->n > n && memcmp(p->s + p->n - n, suffix, n) == 0;
}

static bool is_hex(char c)
{
	return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f');
}

static size_t hex_digits(const char *s, size_t n)
{
	size_t i = 0;

	while (i < n && is_hex(s[i]))
		i++;
	return i;
}

bool cgroup__is_hex_id(const char *s, size_t n)
{
	return n == HEX_ID && hex_digits(s, n) == n;
}

/* A pod UID has 8-4-4-4-12 hex digits, or 32 without dashes for the kubelet's static pods. */
static bool is_uid(const char *s, size_t n)
{
	if (n == 32)
		return hex_digits(s, n) == n;
	if (n != 36)
		return false;
	for (size_t i = 0; i < n; i++) {
		bool dash = i == 8 || i == 13 || i == 18 || i == 23;

		if (dash ? s[i] != '-' && s[i] != '_' : !is_hex(s[i]))
			return false;
	}
	return true;
}

/* systemd adds a '_' before names that mean something else to the kernel or to itself. */
static struct path_component strip_underscore(struct path_component p)
{
	if (p.n && p.s[0] == '_')
		return (struct path_component){p.s + 1, p.n - 1};
	return p;
}

static bool is_unit(const struct path_component *p)
{
	static const char *const suffixes[] = {".service", ".scope", ".socket", ".mount", ".swap"};

	for (size_t i = 0; i < ARRAY_SIZE(suffixes); i++)
		if (ends_with(p, suffixes[i]))
			return true;
	return false;
}

static void set_unit(struct cgroup_info *f, const struct path_component *p)
{
	if (is_unit(p) || (ends_with(p, ".slice") && !is(p, "-.slice") &&
			   (!f->unit[0] || strstr(f->unit, ".slice"))))
		snprintf(f->unit, sizeof(f->unit), "%.*s", (int)p->n, p->s);
}

static void set_pod(struct cgroup_info *f, const char *s, size_t n, bool podman)
{
	for (size_t i = 0; i < n; i++)
		f->pod[i] = s[i] == '_' ? '-' : s[i];
	f->pod[n] = 0;
	f->podman_pod = podman;
}

static bool find_pod(struct cgroup_info *f, const struct path_component *p,
		     const struct path_component *parent)
{
	static const char podman[] = "libpod_pod_", kube[] = "-pod";
	const char *at;

	at = memmem(p->s, p->n, podman, strlen(podman));
	if (at && ends_with(p, ".slice")) {
		const char *id = at + strlen(podman);

		if (!cgroup__is_hex_id(id, (size_t)(p->s + p->n - id) - strlen(".slice")))
			return false;
		set_pod(f, id, HEX_ID, true);
		return true;
	}
	if (ends_with(p, ".slice") && memmem(p->s, p->n, "kubepods", 8) &&
	    (at = memmem(p->s, p->n, kube, strlen(kube)))) {
		const char *id = at + strlen(kube);
		size_t n = (size_t)(p->s + p->n - id) - strlen(".slice");

		if (!is_uid(id, n))
			return false;
		set_pod(f, id, n, false);
		return true;
	}
	/* "..": a pod next to ours, seen from a container with its own cgroup namespace. */
	if (starts_with(p, "pod") && is_uid(p->s + 3, p->n - 3) &&
	    (is(parent, "kubepods") || is(parent, "burstable") || is(parent, "besteffort") ||
	     is(parent, ".."))) {
		set_pod(f, p->s + 3, p->n - 3, false);
		return true;
	}
	return false;
}

static void add_container(struct cgroup_info *f, const char *id, enum discover_runtime runtime)
{
	size_t n = f->n_containers;

	/*
	 * Some paths contain an ID twice. Beyond the nesting limit, the innermost container wins.
	 */
	if (n && memcmp(f->containers[n - 1].id, id, HEX_ID) == 0)
		return;
	if (n == CGROUP_MAX_CONTAINERS)
		n--;
	memcpy(f->containers[n].id, id, HEX_ID);
	f->containers[n].id[HEX_ID] = 0;
	f->containers[n].runtime = runtime;
	f->n_containers = n + 1;
}

static bool find_container(struct cgroup_info *f, const struct path_component *p,
			   const struct path_component *parent)
{
	static const struct {
		const char *prefix;
		enum discover_runtime runtime;
	} table[] = {
		{"libpod-payload-", RUNTIME_PODMAN}, {"libpod-", RUNTIME_PODMAN},
		{"docker-", RUNTIME_DOCKER},	     {"cri-containerd-", RUNTIME_CONTAINERD},
		{"nerdctl-", RUNTIME_CONTAINERD},    {"crio-", RUNTIME_CRIO},
	};
	static const char infix[] =
		":cri-containerd:"; /* the systemd form of the path, used with cgroupfs */
	struct path_component base = *p;
	const char *at;

	if (ends_with(p, ".scope"))
		base.n -= strlen(".scope");
	for (size_t i = 0; i < ARRAY_SIZE(table); i++) {
		size_t n = strlen(table[i].prefix);

		if (!starts_with(&base, table[i].prefix) ||
		    !cgroup__is_hex_id(base.s + n, base.n - n))
			continue;
		add_container(f, base.s + n, table[i].runtime);
		return true;
	}
	at = memmem(p->s, p->n, infix, strlen(infix));
	if (at &&
	    cgroup__is_hex_id(at + strlen(infix), (size_t)(p->s + p->n - at) - strlen(infix))) {
		add_container(f, at + strlen(infix), RUNTIME_CONTAINERD);
		return true;
	}
	if (!cgroup__is_hex_id(p->s, p->n))
		return false;
	add_container(f, p->s, is(parent, "docker") ? RUNTIME_DOCKER : RUNTIME_UNKNOWN);
	return true;
}

void cgroup__parse_path(const char *path, struct cgroup_info *ret)
{
	struct path_component parent = {"", 0};
	struct cgroup_info f = {0};
	const char *const start = path;
	bool parent_is_bare_id = false; /* the previous component was only an id */
	size_t n_outer_containers = 0;	/* containers around the pod */

	while (*path) {
		struct path_component p;

		path += strspn(path, "/");
		p = (struct path_component){path, strcspn(path, "/")};
		if (!f.pod[0] && !f.kubepods && memmem(p.s, p.n, "kubepods", 8))
			f.kubepods = (size_t)(p.s - start);
		path += p.n;
		p = strip_underscore(p);
		if (!p.n || p.n >= COMPONENT)
			continue;
		set_unit(&f, &p);
		/* With cgroupfs, an ID above libpod-ID or above its conmon is a podman pod. */
		if (parent_is_bare_id && !f.pod[0] &&
		    f.containers[f.n_containers - 1].runtime == RUNTIME_UNKNOWN &&
		    (starts_with(&p, "libpod-") || is(&p, "conmon"))) {
			set_pod(&f, parent.s, HEX_ID, true);
			n_outer_containers = --f.n_containers;
		}
		parent_is_bare_id = false;
		/*
		 * The outermost pod counts, because its processes may create any cgroup below it.
		 */
		if (!f.pod[0] && find_pod(&f, &p, &parent))
			n_outer_containers = f.n_containers;
		else if (find_container(&f, &p, &parent))
			parent_is_bare_id = p.n == HEX_ID;
		parent = p;
		/* conmon runs in the pod's cgroup, but does not belong to the pod. */
		if (f.n_containers == n_outer_containers &&
		    (is(&p, "conmon") || starts_with(&p, "libpod-conmon-") ||
		     starts_with(&p, "crio-conmon-"))) {
			f.pod[0] = 0;
			f.podman_pod = false;
		}
	}
	*ret = f;
}

const char *cgroup__unescape(const char *s, size_t n, char *buf, size_t size)
{
	size_t to = 0;

	for (size_t i = 0; i < n && to + 1 < size; i++) {
		unsigned int c;

		if (n - i >= 4 && s[i] == '\\' && s[i + 1] == 'x' &&
		    hex_digits(s + i + 2, 2) == 2 && sscanf(s + i + 2, "%2x", &c) == 1 && c) {
			buf[to++] = (char)c;
			i += 3;
		} else {
			buf[to++] = s[i];
		}
	}
	buf[to] = 0;
	return buf;
}

bool cgroup__has_suffix(const char *name, size_t n)
{
	const struct path_component p = {name, n};

	return is_unit(&p) || ends_with(&p, ".slice");
}

bool cgroup__is_unit(const char *component, size_t n, const char *name)
{
	struct path_component p = strip_underscore((struct path_component){component, n});
	char literal[COMPONENT], unescaped[COMPONENT];

	if (!p.n || p.n >= sizeof(literal) || !cgroup__has_suffix(p.s, p.n))
		return false;
	snprintf(literal, sizeof(literal), "%.*s", (int)p.n, p.s);
	if (strcmp(literal, name) == 0 || glob__matches(name, literal))
		return true;
	cgroup__unescape(p.s, p.n, unescaped, sizeof(unescaped));
	return strcmp(unescaped, name) == 0 || glob__matches(name, unescaped);
}

const char *cgroup__effective_path(const char *v2, const char *v1)
{
	return v2 && (v2[1] || !v1) ? v2 : v1;
}
