// SPDX-License-Identifier: GPL-2.0-only
/*
 * runtimes.c: reads what the container runtimes store on disk about containers and pods. These
 * files may change while we read them, and any of them may be missing, incomplete or from another
 * version. If a file cannot be read, a container only has its id.
 *
 * podman, CRI-O  conmon's own arguments (-c ID -n NAME -b BUNDLE), for any storage directory
 * podman         /var/lib/containers/storage/overlay-containers/containers.json
 *                STORAGE/db.sql, STORAGE/libpod/bolt_state.db: labels
 * CRI-O          BUNDLE/config.json: annotations with pod, labels
 * Docker         /var/lib/docker/containers/ID/config.v2.json
 * containerd     /run/containerd/io.containerd.runtime.v2.task/NAMESPACE/ID/config.json:
 *                annotations
 * kubelet        /var/log/pods/NAMESPACE_NAME_UID/
 */
#include "inject/discover/internal.h"

#include "inject/discover/podman_db.h"
#include "lib/json.h"
#include "lib/log.h"
#include "lib/text.h"

#include <fcntl.h>
#include <string.h>

enum { MAX_CONFIG = 4 * 1024 * 1024, MAX_LIST = 64 * 1024 * 1024, MAX_POD = 256 * 1024 };

/* Read a JSON file of the machine. NULL: there is none. A file that cannot be parsed is counted. */
static __attribute__((format(printf, 3, 4))) json_t *load(struct taking *t, size_t max,
							  const char *fmt, ...)
{
	_cleanup_(cleanup_text) struct text path = {0};
	_cleanup_free_ char *text = NULL;
	json_t *j = NULL;
	va_list ap;
	size_t n;
	int r;

	text__add(&path, "%s", t->s->root);
	va_start(ap, fmt);
	text__add_va(&path, fmt, ap);
	va_end(ap);
	r = file__read_at(AT_FDCWD, path.v, max, false, &text, &n);
	if (!r)
		j = json_loadb(text, n, 0, NULL);
	if (r && r != -ENOENT && r != -ENOTDIR)
		skipped__count(&t->s->skipped, r);
	else if (!r && !j)
		t->s->skipped.malformed++;
	return j;
}

static void set(struct taking *t, const char **to, const char *value)
{
	if (value && *value && !*to)
		*to = taking__intern(t, value);
}

static int by_text(const void *a, const void *b)
{
	return strcmp(*(const char *const *)a, *(const char *const *)b);
}

/* The container or pod with this id (NULL: none), or DISCOVER_NONE. */
static uint32_t find(const struct intern *ids, const char *id)
{
	return id ? intern__find(ids, id, strlen(id)) : DISCOVER_NONE;
}

/* What the author of the pod or container wrote, not the runtimes. NULL: there are none. */
static const char **take_labels(struct taking *t, json_t *labels, size_t *ret_n)
{
	const char **v, *key;
	json_t *value;
	size_t n = 0;

	if (!json_is_object(labels))
		return NULL;
	v = arena__alloc(t->s->arena, (json_object_size(labels) + 1) * sizeof(*v));
	json_object_foreach(labels, key, value) {
		if (!json_is_string(value) || strncmp(key, "io.kubernetes.", 14) == 0 ||
		    strncmp(key, "annotation.", 11) == 0)
			continue;
		v[n++] = arena__printf(t->s->arena, "%s=%s", key, json_string_value(value));
	}
	qsort(v, n, sizeof(*v), by_text);
	*ret_n = n;
	return v;
}

static void set_labels(struct taking *t, struct discover_pod *pod, json_t *labels)
{
	const char **v = pod->labels_known ? NULL : take_labels(t, labels, &pod->n_labels);

	if (!v)
		return;
	pod->labels = v;
	pod->labels_known = true;
}

struct name {
	const char **to;
	const char *key;
};

/* Of names with several keys, the first that is there counts. @v: up to one without a key. */
static void set_names(struct taking *t, const json_t *a, const struct name *v)
{
	for (; v->key; v++)
		set(t, v->to, json__text(a, v->key, NULL));
}

/* Kubernetes' runtimes store names in annotations or, with Docker, in labels. */
static void set_kubernetes(struct taking *t, struct discover_container *c, const json_t *a)
{
	const char *uid = NULL, *type = NULL;
	json_auto_t *labels = NULL;
	struct discover_pod *pod;

	set_names(t, a,
		  (struct name[]){{&uid, "io.kubernetes.cri.sandbox-uid"},
				  {&uid, "io.kubernetes.pod.uid"},
				  {&type, "io.kubernetes.cri.container-type"},
				  {&type, "io.kubernetes.cri-o.ContainerType"},
				  {&type, "io.kubernetes.docker.type"},
				  {&c->image, "io.kubernetes.cri.image-name"},
				  {&c->image, "io.kubernetes.cri-o.ImageName"},
				  {0}});
	c->infra |= type && (!strcmp(type, "sandbox") || !strcmp(type, "podsandbox"));
	if (!c->infra)
		set_names(t, a,
			  (struct name[]){{&c->name, "io.kubernetes.cri.container-name"},
					  {&c->name, "io.kubernetes.container.name"},
					  {0}});
	set(t, &c->name, json__text(a, "nerdctl/name", NULL));
	if (uid && c->pod == DISCOVER_NONE)
		c->pod = taking__pod(t, uid);
	pod = c->pod == DISCOVER_NONE ? NULL : &t->s->pods[c->pod];
	if (!pod || pod->podman)
		return;
	set_names(t, a,
		  (struct name[]){{&pod->ns, "io.kubernetes.cri.sandbox-namespace"},
				  {&pod->ns, "io.kubernetes.pod.namespace"},
				  {&pod->name, "io.kubernetes.cri.sandbox-name"},
				  {&pod->name, "io.kubernetes.pod.name"},
				  {0}});
	if (c->infra) {
		labels = json_loads(json__text(a, "io.kubernetes.cri-o.Labels", ""), 0, NULL);
		set_labels(t, pod, labels);
	}
}

void runtimes__take_config(struct taking *t, struct discover_container *c, json_t *j)
{
	struct discover_pod *pod;

	set_kubernetes(t, c, json_object_get(j, "annotations"));
	pod = c->pod == DISCOVER_NONE ? NULL : &t->s->pods[c->pod];
	/* podman calls the infra container ID-infra, and gives it the pod's name as host name. */
	if (pod && pod->podman && c->name && strlen(c->name) > 6 &&
	    strcmp(c->name + strlen(c->name) - 6, "-infra") == 0 &&
	    strncmp(c->name, pod->uid, strlen(c->name) - 6) == 0) {
		c->infra = true;
		set(t, &pod->name, json__text(j, "hostname", NULL));
	}
}

/* Read the config.json of an OCI bundle. False: there is none. */
static bool read_bundle(struct taking *t, struct discover_container *c, const char *bundle)
{
	json_auto_t *j = load(t, MAX_CONFIG, "%s/config.json", bundle);

	if (j)
		runtimes__take_config(t, c, j);
	return j != NULL;
}

void runtimes__take_docker(struct taking *t, struct discover_container *c, json_t *j)
{
	const json_t *config = json_object_get(j, "Config");
	json_t *labels = json_object_get(config, "Labels");
	const char *name = json__text(j, "Name", NULL);

	set_kubernetes(t, c, labels);
	set(t, &c->name, name && *name == '/' ? name + 1 : name);
	set(t, &c->image, json__text(config, "Image", NULL));
	if (!c->labels)
		c->labels = take_labels(t, labels, &c->n_labels);
	/* The pause container has the labels of the pod, the other containers do not. */
	if (c->infra && c->pod != DISCOVER_NONE)
		set_labels(t, &t->s->pods[c->pod], labels);
	if (c->runtime == RUNTIME_UNKNOWN)
		c->runtime = RUNTIME_DOCKER;
}

static bool read_docker(struct taking *t, struct discover_container *c, const char *data_root)
{
	json_auto_t *j = load(t, MAX_CONFIG, "%s/containers/%s/config.v2.json", data_root, c->id);

	if (j)
		runtimes__take_docker(t, c, j);
	return j != NULL;
}

/* k3s and microk8s run their own containerd. */
static void read_containerd(struct taking *t, struct discover_container *c)
{
	static const char *const places[] = {"/run/containerd", "/run/k3s/containerd",
					     "/var/snap/microk8s/common/run/containerd"};

	for (size_t i = 0; i < ARRAY_SIZE(places); i++) {
		_cleanup_free_ char *path =
			xasprintf("%s%s/io.containerd.runtime.v2.task", t->s->root, places[i]);
		_cleanup_closedir_ DIR *d = opendir(path);
		struct dirent *e;

		while (d && (e = readdir(d))) {
			_cleanup_free_ char *bundle =
				xasprintf("%s/io.containerd.runtime.v2.task/%s/%s", places[i],
					  e->d_name, c->id);

			if (e->d_name[0] == '.' || !read_bundle(t, c, bundle))
				continue;
			if (c->runtime == RUNTIME_UNKNOWN)
				c->runtime = RUNTIME_CONTAINERD;
			return;
		}
	}
}

/* The value after the argument @option of @p. NULL: none. */
static const char *option_of(const struct discover_process *p, const char *option)
{
	const char *end = p->argv + p->argv_len;

	for (const char *a = p->argv; a < end; a += strlen(a) + 1)
		if (strcmp(a, option) == 0 && a + strlen(a) + 1 < end)
			return a + strlen(a) + 1;
	return NULL;
}

void runtimes__take_conmon(struct taking *t, const struct discover_process *p, const char **bundles)
{
	uint32_t k = find(&t->containers, option_of(p, "-c"));

	if (k == DISCOVER_NONE)
		return;
	/* With CRI-O the name is k8s_CONTAINER_POD_...; its annotations have better names. */
	if (t->s->containers[k].runtime == RUNTIME_PODMAN)
		set(t, &t->s->containers[k].name, option_of(p, "-n"));
	set(t, &bundles[k], option_of(p, "-b"));
}

void runtimes__take_podman(struct taking *t, json_t *list)
{
	json_t *x;
	size_t i;

	json_array_foreach(list, i, x) {
		const char *metadata = json__text(x, "metadata", NULL);
		json_auto_t *m = metadata ? json_loads(metadata, 0, NULL) : NULL;
		uint32_t k = find(&t->containers, json__text(x, "id", NULL));
		struct discover_container *c = k == DISCOVER_NONE ? NULL : &t->s->containers[k];

		if (!c || c->runtime == RUNTIME_CRIO)
			continue;
		set(t, &c->name, json_string_value(json_array_get(json_object_get(x, "names"), 0)));
		set(t, &c->image, json__text(m, "image-name", NULL));
		if (c->runtime == RUNTIME_UNKNOWN)
			c->runtime = RUNTIME_PODMAN;
	}
}

/*
 * Before version 4.8, podman used BoltDB, for which there is no C library. It stores the
 * configuration of a pod as one JSON document that never changes, so we search the file for its
 * start. Returns NULL if it is not found, for example because podman was just moving it.
 */
static json_t *find_pod_config(const char *db, size_t len, const char *uid)
{
	const char *at = db, *end = db + len;
	char begin[128];
	int n = snprintf(begin, sizeof(begin), "{\"id\":\"%s\",\"name\":\"", uid);

	if (n < 0 || (size_t)n >= sizeof(begin))
		return NULL;
	/* a hostile file may have many beginnings without an end */
	for (int tries = 0; tries < 16; tries++) {
		json_t *j;

		at = memmem(at, (size_t)(end - at), begin, (size_t)n);
		if (!at)
			break;
		j = json_loadb(at, (size_t)(end - at) < MAX_POD ? (size_t)(end - at) : MAX_POD,
			       JSON_DISABLE_EOF_CHECK, NULL);

		if (json_is_object(j))
			return j;
		json_decref(j);
		at += n;
	}
	return NULL;
}

/* The configuration of a container is such a text too, with `id` before any labels. */
static bool take_podman_labels(struct taking *t, struct discover_container *c, const char *db,
			       size_t len)
{
	static const char labels[] = "\"labels\":{", next[] = "{\"spec\":";
	const char *end = db + len, *at, *stop;
	json_auto_t *j = NULL;
	char begin[128];
	int n = snprintf(begin, sizeof(begin), "\"id\":\"%s\",\"name\":\"", c->id);

	at = n < 0 || (size_t)n >= sizeof(begin) ? NULL : memmem(db, len, begin, (size_t)n);
	if (!at)
		return false;
	if ((size_t)(end - at) > MAX_POD)
		end = at + MAX_POD;
	stop = memmem(at, (size_t)(end - at), next, strlen(next));
	at = memmem(at, (size_t)((stop ? stop : end) - at), labels, strlen(labels));
	if (at)
		at += strlen(labels) - 1;
	j = at ? json_loadb(at, (size_t)(end - at), JSON_DISABLE_EOF_CHECK, NULL) : json_object();
	c->labels = take_labels(t, j, &c->n_labels);
	return j != NULL;
}

static void set_podman_pod_labels(struct taking *t, struct discover_pod *pod, json_t *labels)
{
	/* podman's pods have no namespace, but this label may give them one. */
	set(t, &pod->ns, json__text(labels, "io.kubernetes.pod.namespace", NULL));
	set_labels(t, pod, labels);
	pod->labels_known = true;
}

bool runtimes__take_libpod(struct taking *t, const char *db, size_t len)
{
	bool all = true;

	for (size_t i = 0; i < t->s->n_containers; i++) {
		struct discover_container *c = &t->s->containers[i];

		if (c->runtime == RUNTIME_PODMAN && !c->labels)
			all &= take_podman_labels(t, c, db, len);
	}

	for (size_t i = 0; i < t->s->n_pods; i++) {
		struct discover_pod *pod = &t->s->pods[i];
		json_auto_t *j = NULL;

		if (!pod->podman || pod->labels_known)
			continue;
		j = find_pod_config(db, len, pod->uid);
		if (j)
			set_podman_pod_labels(t, pod, json_object_get(j, "labels"));
		all &= j != NULL;
	}
	return all;
}

/* Returns false if a container or pod is not in this file. */
static bool read_boltdb(struct taking *t, const char *path)
{
	_cleanup_free_ char *db = NULL;
	size_t len;

	return file__read_at(AT_FDCWD, path, MAX_LIST, false, &db, &len) == 0 &&
	       runtimes__take_libpod(t, db, len);
}

static json_t *ids_without_labels(const struct snapshot *s)
{
	json_t *ids = json_array();

	for (size_t i = 0; i < s->n_containers; i++)
		if (s->containers[i].runtime == RUNTIME_PODMAN && !s->containers[i].labels)
			json_array_append_new(ids, json_string(s->containers[i].id));
	for (size_t i = 0; i < s->n_pods; i++)
		if (s->pods[i].podman && !s->pods[i].labels_known)
			json_array_append_new(ids, json_string(s->pods[i].uid));
	return ids;
}

/* Returns false if a container or pod is not in this file. */
static bool read_sqlite(struct taking *t, const char *path)
{
	static _Atomic bool warned;
	json_auto_t *ids = ids_without_labels(t->s), *found = NULL;
	struct error err = {0};
	const char *id;
	json_t *labels;
	int r = podman_db__read_labels(path, ids, &found, &err);

	/*
	 * A snapshot is still useful without labels, so this is no error that a caller could print.
	 */
	if (r == -ELIBACC && !warned) {
		warned = true;
		log_warn("cannot read the labels of podman's containers: %s", err.msg);
	}
	if (r && r != -ENOENT && r != -ENOTDIR)
		skipped__count(&t->s->skipped, r);
	json_object_foreach(found, id, labels) {
		struct discover_container *c =
			DISCOVER_AT(t->s->containers, find(&t->containers, id));
		struct discover_pod *pod = DISCOVER_AT(t->s->pods, find(&t->pods, id));

		if (c && c->runtime == RUNTIME_PODMAN && !c->labels)
			c->labels = take_labels(t, labels, &c->n_labels);
		if (pod && pod->podman)
			set_podman_pod_labels(t, pod, labels);
	}
	return json_object_size(found) == json_array_size(ids);
}

/* @bundle is STORAGE/overlay-containers/ID/userdata, or NULL for root's default storage. */
static void read_libpod(struct taking *t, const char *bundle)
{
	static const char usual[] = "/var/lib/containers/storage";
	static const char *const sqlite_names[] = {"db.sql", "libpod/db.sql"};
	_cleanup_free_ char *storage = NULL, *bolt = NULL;
	size_t n = bundle ? strlen(bundle) : strlen(usual);

	for (int parts = 0; bundle && parts < 3; parts++) {
		while (n && bundle[n - 1] != '/')
			n--;
		n -= n > 0;
	}
	storage = xasprintf("%s%.*s", t->s->root, (int)n, bundle ?: usual);
	for (size_t i = 0; i < ARRAY_SIZE(sqlite_names); i++) {
		_cleanup_free_ char *path = xasprintf("%s/%s", storage, sqlite_names[i]);

		if (read_sqlite(t, path))
			return;
	}
	/* BoltDB is read without its lock, so try again in case podman was writing. */
	bolt = xasprintf("%s/libpod/bolt_state.db", storage);
	for (int attempt = 0; attempt < 3; attempt++)
		if (read_boltdb(t, bolt))
			return;
}

static bool same_storage(const char *a, const char *b)
{
	const char *end_a = a ? strstr(a, "-containers/") : NULL;
	const char *end_b = b ? strstr(b, "-containers/") : NULL;

	return end_a && end_b && end_a - a == end_b - b && !memcmp(a, b, (size_t)(end_a - a));
}

/* Read the labels of podman's containers and pods. Most are in the same storage. */
static void read_podman_labels(struct taking *t, const char *const *bundles)
{
	const char *last = NULL;

	for (size_t k = 0; k < t->s->n_containers; k++) {
		const struct discover_container *c = &t->s->containers[k];

		if (c->runtime != RUNTIME_PODMAN || c->labels ||
		    (last && same_storage(last, bundles[k])))
			continue;
		read_libpod(t, bundles[k]);
		last = bundles[k];
	}
}

/* NAMESPACE_NAME_UID: no part may hold '_'. */
void runtimes__take_log_dir(struct taking *t, char *directory)
{
	char *rest = directory, *ns = strsep(&rest, "_"), *name = strsep(&rest, "_");
	uint32_t k = find(&t->pods, rest);

	if (k == DISCOVER_NONE)
		return;
	set(t, &t->s->pods[k].ns, ns);
	set(t, &t->s->pods[k].name, name);
}

static void read_kubelet(struct taking *t)
{
	_cleanup_free_ char *path = xasprintf("%s/var/log/pods", t->s->root);
	_cleanup_closedir_ DIR *d = opendir(path);

	for (struct dirent *e; d && (e = readdir(d));)
		runtimes__take_log_dir(t, e->d_name);
}

const char *runtimes__docker_root(struct taking *t, const json_t *daemon)
{
	const char *root = json__text(daemon, "data-root", NULL);

	return root && *root == '/' ? taking__intern(t, root) : NULL;
}

static void describe(struct taking *t, uint32_t k, const char *bundle, const char *docker)
{
	static const char *const bundles[] = {"/run/containers/storage/overlay-containers",
					      "/var/lib/containers/storage/overlay-containers"};
	struct discover_container *c = &t->s->containers[k];

	if (bundle && read_bundle(t, c, bundle))
		return;
	for (size_t i = 0; i < ARRAY_SIZE(bundles); i++) {
		_cleanup_free_ char *path = xasprintf("%s/%s/userdata", bundles[i], c->id);

		if (c->runtime == RUNTIME_DOCKER || c->runtime == RUNTIME_CONTAINERD)
			break;
		if (read_bundle(t, c, path))
			return;
	}
	if (c->runtime == RUNTIME_DOCKER || c->runtime == RUNTIME_UNKNOWN)
		if (read_docker(t, c, docker))
			return;
	if (c->runtime == RUNTIME_CONTAINERD || c->runtime == RUNTIME_UNKNOWN)
		read_containerd(t, c);
}

static const char **copy_labels(struct snapshot *s, const char *const *labels, size_t n)
{
	const char **v = arena__alloc(s->arena, (n + 1) * sizeof(*v));

	for (size_t i = 0; i < n; i++)
		v[i] = arena__str(s->arena, labels[i]);
	return v;
}

static void inherit_pod_labels(struct snapshot *s, struct discover_pod *to,
			       const struct discover_pod *from)
{
	to->labels = copy_labels(s, from->labels, from->n_labels);
	to->n_labels = from->n_labels;
	to->labels_known = true;
	if (!to->ns && from->ns)
		to->ns = arena__str(s->arena, from->ns);
}

void snapshot__inherit_labels(struct snapshot *s, const struct snapshot *earlier)
{
	for (size_t i = 0; i < s->n_pods; i++) {
		struct discover_pod *pod = &s->pods[i];

		for (size_t k = 0; pod->podman && !pod->labels_known && k < earlier->n_pods; k++)
			if (earlier->pods[k].labels_known &&
			    !strcmp(earlier->pods[k].uid, pod->uid))
				inherit_pod_labels(s, pod, &earlier->pods[k]);
	}
	for (size_t i = 0; i < s->n_containers; i++) {
		struct discover_container *c = &s->containers[i];

		for (size_t k = 0;
		     c->runtime == RUNTIME_PODMAN && !c->labels && k < earlier->n_containers; k++) {
			const struct discover_container *old = &earlier->containers[k];

			if (!old->labels || strcmp(old->id, c->id) != 0)
				continue;
			c->labels = copy_labels(s, old->labels, old->n_labels);
			c->n_labels = old->n_labels;
		}
	}
}

/* If the pod of a cgroup is only known from its container, set it for the cgroup too. */
static void spread_pods(struct snapshot *s)
{
	for (size_t i = 0; i < s->n_cgroups; i++) {
		struct discover_cgroup *c = &s->cgroups[i];

		if (c->pod == DISCOVER_NONE && c->container != DISCOVER_NONE)
			c->pod = s->containers[c->container].pod;
	}
}

void runtimes__describe(struct taking *t)
{
	_cleanup_free_ const char **bundles = xcalloc(t->s->n_containers, sizeof(*bundles));
	json_auto_t *podman = NULL, *docker = NULL;

	read_kubelet(t);
	if (!t->s->n_containers)
		return;
	/*
	 * Each container of podman and CRI-O has a conmon, whose arguments tell where its files
	 * are.
	 */
	for (size_t i = 0; i < t->s->n_processes; i++)
		if (strcmp(t->s->processes[i].comm, "conmon") == 0)
			runtimes__take_conmon(t, &t->s->processes[i], bundles);
	podman =
		load(t, MAX_LIST, "/var/lib/containers/storage/overlay-containers/containers.json");
	runtimes__take_podman(t, podman);
	docker = load(t, MAX_CONFIG, "/etc/docker/daemon.json");
	for (uint32_t k = 0; k < t->s->n_containers; k++)
		describe(t, k, bundles[k], runtimes__docker_root(t, docker) ?: "/var/lib/docker");
	read_podman_labels(t, bundles);
	/* Set the names of pods that are only known from annotations. */
	read_kubelet(t);
	spread_pods(t->s);
}
