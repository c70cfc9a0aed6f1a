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
#include "inject/discover/runtimes.h"

#include "inject/discover/podman_db.h"
#include "lib/cleanup.h"
#include "lib/file.h"
#include "lib/json.h"
#include "lib/log.h"
#include "lib/text.h"

#include <fcntl.h>
#include <string.h>

enum { MAX_CONFIG = 4 * 1024 * 1024, MAX_LIST = 64 * 1024 * 1024, MAX_POD = 256 * 1024 };

/*
 * Read a JSON file of the host. Returns NULL if it is missing or malformed; the latter is counted.
 */
static __attribute__((format(printf, 3, 4))) json_t *load(struct snapshot_builder *builder,
							  size_t max, const char *fmt, ...)
{
	_cleanup_(cleanup_text) struct text path = {0};
	_cleanup_free_ char *text = NULL;
	json_t *j = NULL;
	va_list ap;
	size_t n;
	int r;

	text__add(&path, "%s", builder->s->root);
	va_start(ap, fmt);
	text__add_va(&path, fmt, ap);
	va_end(ap);
	r = file__read_at(AT_FDCWD, path.v, max, false, &text, &n);
	if (!r)
		j = json_loadb(text, n, 0, NULL);
	if (r && r != -ENOENT && r != -ENOTDIR)
		skipped__count(&builder->s->skipped, r);
	else if (!r && !j)
		builder->s->skipped.malformed++;
	return j;
}

static void set_if_missing(struct snapshot_builder *builder, const char **to, const char *value)
{
	if (value && *value && !*to)
		*to = snapshot_builder__intern(builder, value);
}

static int by_string(const void *a, const void *b)
{
	return strcmp(*(const char *const *)a, *(const char *const *)b);
}

/* Returns the index of the container or pod with @id (may be NULL), or DISCOVER_NONE. */
static uint32_t find(const struct intern *ids, const char *id)
{
	return id ? intern__find(ids, id, strlen(id)) : DISCOVER_NONE;
}

/*
 * Returns the labels that the user set, without those of the runtimes, or NULL if there are none.
 */
static const char **parse_labels(struct snapshot_builder *builder, json_t *labels, size_t *ret_n)
{
	const char **v, *key;
	json_t *value;
	size_t n = 0;

	if (!json_is_object(labels))
		return NULL;
	v = arena__alloc(builder->s->arena, (json_object_size(labels) + 1) * sizeof(*v));
	json_object_foreach(labels, key, value) {
		if (!json_is_string(value) || strncmp(key, "io.kubernetes.", 14) == 0 ||
		    strncmp(key, "annotation.", 11) == 0)
			continue;
		v[n++] = arena__printf(builder->s->arena, "%s=%s", key, json_string_value(value));
	}
	qsort(v, n, sizeof(*v), by_string);
	*ret_n = n;
	return v;
}

static void set_labels(struct snapshot_builder *builder, struct discover_pod *pod, json_t *labels)
{
	const char **v = pod->labels_known ? NULL : parse_labels(builder, labels, &pod->n_labels);

	if (!v)
		return;
	pod->labels = v;
	pod->labels_known = true;
}

struct name_key {
	const char **to;
	const char *key;
};

/* If a name has several keys, the first one that is present wins. @v ends with a NULL key. */
static void set_names(struct snapshot_builder *builder, const json_t *a, const struct name_key *v)
{
	for (; v->key; v++)
		set_if_missing(builder, v->to, json__text(a, v->key, NULL));
}

/* Kubernetes' runtimes store names in annotations or, with Docker, in labels. */
static void set_kubernetes(struct snapshot_builder *builder, struct discover_container *c,
			   const json_t *a)
{
	const char *uid = NULL, *type = NULL;
	json_auto_t *labels = NULL;
	struct discover_pod *pod;

	set_names(builder, a,
		  (struct name_key[]){{&uid, "io.kubernetes.cri.sandbox-uid"},
				      {&uid, "io.kubernetes.pod.uid"},
				      {&type, "io.kubernetes.cri.container-type"},
				      {&type, "io.kubernetes.cri-o.ContainerType"},
				      {&type, "io.kubernetes.docker.type"},
				      {&c->image, "io.kubernetes.cri.image-name"},
				      {&c->image, "io.kubernetes.cri-o.ImageName"},
				      {0}});
	c->infra |= type && (!strcmp(type, "sandbox") || !strcmp(type, "podsandbox"));
	if (!c->infra)
		set_names(builder, a,
			  (struct name_key[]){{&c->name, "io.kubernetes.cri.container-name"},
					      {&c->name, "io.kubernetes.container.name"},
					      {0}});
	set_if_missing(builder, &c->name, json__text(a, "nerdctl/name", NULL));
	if (uid && c->pod == DISCOVER_NONE)
		c->pod = snapshot_builder__pod(builder, uid);
	pod = c->pod == DISCOVER_NONE ? NULL : &builder->s->pods[c->pod];
	if (!pod || pod->podman)
		return;
	set_names(builder, a,
		  (struct name_key[]){{&pod->ns, "io.kubernetes.cri.sandbox-namespace"},
				      {&pod->ns, "io.kubernetes.pod.namespace"},
				      {&pod->name, "io.kubernetes.cri.sandbox-name"},
				      {&pod->name, "io.kubernetes.pod.name"},
				      {0}});
	if (c->infra) {
		labels = json_loads(json__text(a, "io.kubernetes.cri-o.Labels", ""), 0, NULL);
		set_labels(builder, pod, labels);
	}
}

void runtimes__parse_config(struct snapshot_builder *builder, struct discover_container *c,
			    json_t *j)
{
	struct discover_pod *pod;

	set_kubernetes(builder, c, json_object_get(j, "annotations"));
	pod = c->pod == DISCOVER_NONE ? NULL : &builder->s->pods[c->pod];
	/* podman calls the infra container ID-infra, and gives it the pod's name as host name. */
	if (pod && pod->podman && c->name && strlen(c->name) > 6 &&
	    strcmp(c->name + strlen(c->name) - 6, "-infra") == 0 &&
	    strncmp(c->name, pod->uid, strlen(c->name) - 6) == 0) {
		c->infra = true;
		set_if_missing(builder, &pod->name, json__text(j, "hostname", NULL));
	}
}

/* Read the config.json of an OCI bundle. Returns false if there is none. */
static bool read_bundle(struct snapshot_builder *builder, struct discover_container *c,
			const char *bundle)
{
	json_auto_t *j = load(builder, MAX_CONFIG, "%s/config.json", bundle);

	if (j)
		runtimes__parse_config(builder, c, j);
	return j != NULL;
}

void runtimes__parse_docker(struct snapshot_builder *builder, struct discover_container *c,
			    json_t *j)
{
	const json_t *config = json_object_get(j, "Config");
	json_t *labels = json_object_get(config, "Labels");
	const char *name = json__text(j, "Name", NULL);

	set_kubernetes(builder, c, labels);
	set_if_missing(builder, &c->name, name && *name == '/' ? name + 1 : name);
	set_if_missing(builder, &c->image, json__text(config, "Image", NULL));
	if (!c->labels)
		c->labels = parse_labels(builder, labels, &c->n_labels);
	/* The pause container has the labels of the pod, the other containers do not. */
	if (c->infra && c->pod != DISCOVER_NONE)
		set_labels(builder, &builder->s->pods[c->pod], labels);
	if (c->runtime == RUNTIME_UNKNOWN)
		c->runtime = RUNTIME_DOCKER;
}

static bool read_docker(struct snapshot_builder *builder, struct discover_container *c,
			const char *data_root)
{
	json_auto_t *j =
		load(builder, MAX_CONFIG, "%s/containers/%s/config.v2.json", data_root, c->id);

	if (j)
		runtimes__parse_docker(builder, c, j);
	return j != NULL;
}

/* k3s and microk8s run their own containerd. */
static void read_containerd(struct snapshot_builder *builder, struct discover_container *c)
{
	static const char *const roots[] = {"/run/containerd", "/run/k3s/containerd",
					    "/var/snap/microk8s/common/run/containerd"};

	for (size_t i = 0; i < ARRAY_SIZE(roots); i++) {
		_cleanup_free_ char *path =
			xasprintf("%s%s/io.containerd.runtime.v2.task", builder->s->root, roots[i]);
		_cleanup_closedir_ DIR *d = opendir(path);
		struct dirent *e;

		while (d && (e = readdir(d))) {
			_cleanup_free_ char *bundle =
				xasprintf("%s/io.containerd.runtime.v2.task/%s/%s", roots[i],
					  e->d_name, c->id);

			if (e->d_name[0] == '.' || !read_bundle(builder, c, bundle))
				continue;
			if (c->runtime == RUNTIME_UNKNOWN)
				c->runtime = RUNTIME_CONTAINERD;
			return;
		}
	}
}

/* Returns the argument of @p that follows @option, or NULL. */
static const char *option_of(const struct discover_process *p, const char *option)
{
	const char *end = p->argv + p->argv_len;

	for (const char *a = p->argv; a < end; a += strlen(a) + 1)
		if (strcmp(a, option) == 0 && a + strlen(a) + 1 < end)
			return a + strlen(a) + 1;
	return NULL;
}

void runtimes__parse_conmon(struct snapshot_builder *builder, const struct discover_process *p,
			    const char **bundles)
{
	uint32_t k = find(&builder->containers, option_of(p, "-c"));

	/* Each `podman exec` has a conmon too, with another directory and perhaps a lower PID. */
	if (k == DISCOVER_NONE || option_of(p, "--exec-process-spec"))
		return;
	/* With CRI-O the name is k8s_CONTAINER_POD_...; its annotations have better names. */
	if (builder->s->containers[k].runtime == RUNTIME_PODMAN)
		set_if_missing(builder, &builder->s->containers[k].name, option_of(p, "-n"));
	set_if_missing(builder, &bundles[k], option_of(p, "-b"));
}

void runtimes__parse_podman(struct snapshot_builder *builder, json_t *list)
{
	json_t *x;
	size_t i;

	json_array_foreach(list, i, x) {
		const char *metadata = json__text(x, "metadata", NULL);
		json_auto_t *m = metadata ? json_loads(metadata, 0, NULL) : NULL;
		uint32_t k = find(&builder->containers, json__text(x, "id", NULL));
		struct discover_container *c =
			k == DISCOVER_NONE ? NULL : &builder->s->containers[k];

		if (!c || c->runtime == RUNTIME_CRIO)
			continue;
		set_if_missing(builder, &c->name,
			       json_string_value(json_array_get(json_object_get(x, "names"), 0)));
		set_if_missing(builder, &c->image, json__text(m, "image-name", NULL));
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
	char prefix[128];
	int n = snprintf(prefix, sizeof(prefix), "{\"id\":\"%s\",\"name\":\"", uid);

	if (n < 0 || (size_t)n >= sizeof(prefix))
		return NULL;
	/*
	 * The attempts are limited because a hostile file may contain many unterminated documents.
	 */
	for (int tries = 0; tries < 16; tries++) {
		json_t *j;

		at = memmem(at, (size_t)(end - at), prefix, (size_t)n);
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

/*
 * Returns the member `labels` of the object whose further members begin at @at, an empty object if it
 * has none, or NULL if it is cut off. What follows the object may be a remnant of another container's.
 */
static json_t *labels_of_object(const char *at, const char *end)
{
	static const char key[] = "\"labels\":";
	bool quoted = false;

	for (int depth = 0; at < end && (unsigned char)*at >= ' '; at++) {
		const size_t left = (size_t)(end - at);

		if (!quoted && !depth && left > strlen(key) && !memcmp(at, key, strlen(key)))
			return json_loadb(at + strlen(key), left - strlen(key),
					  JSON_DISABLE_EOF_CHECK, NULL);
		if (quoted && *at == '\\' && left > 1)
			at++;
		else if (*at == '"')
			quoted = !quoted;
		else if (!quoted)
			depth += (*at == '{') - (*at == '}');
		if (depth < 0)
			return json_object();
	}
	return NULL;
}

/* A container's configuration is stored in the same way, with `id` before any labels. */
static bool find_container_labels(struct snapshot_builder *builder, struct discover_container *c,
				  const char *db, size_t len)
{
	const char *at = db, *end = db + len;
	json_auto_t *j = NULL;
	char prefix[128];
	int n = snprintf(prefix, sizeof(prefix), "\"id\":\"%s\",\"name\":\"", c->id);

	if (n < 0 || (size_t)n >= sizeof(prefix))
		return false;
	for (int tries = 0; tries < 16 && !j; tries++) {
		at = memmem(at, (size_t)(end - at), prefix, (size_t)n);
		if (!at)
			break;
		j = labels_of_object(at, (size_t)(end - at) > MAX_POD ? at + MAX_POD : end);
		at += n;
	}
	c->labels = parse_labels(builder, j, &c->n_labels);
	return j != NULL;
}

static void set_podman_pod_labels(struct snapshot_builder *builder, struct discover_pod *pod,
				  json_t *labels)
{
	/* podman's pods have no namespace, but this label may give them one. */
	set_if_missing(builder, &pod->ns, json__text(labels, "io.kubernetes.pod.namespace", NULL));
	set_labels(builder, pod, labels);
	pod->labels_known = true;
}

bool runtimes__parse_boltdb(struct snapshot_builder *builder, const char *db, size_t len)
{
	bool all = true;

	for (size_t i = 0; i < builder->s->n_containers; i++) {
		struct discover_container *c = &builder->s->containers[i];

		if (c->runtime == RUNTIME_PODMAN && !c->labels)
			all &= find_container_labels(builder, c, db, len);
	}

	for (size_t i = 0; i < builder->s->n_pods; i++) {
		struct discover_pod *pod = &builder->s->pods[i];
		json_auto_t *j = NULL;

		if (!pod->podman || pod->labels_known)
			continue;
		j = find_pod_config(db, len, pod->uid);
		if (j)
			set_podman_pod_labels(builder, pod, json_object_get(j, "labels"));
		all &= j != NULL;
	}
	return all;
}

/* Returns false if some container or pod is missing from this database. */
static bool read_boltdb(struct snapshot_builder *builder, const char *path)
{
	_cleanup_free_ char *db = NULL;
	size_t len;

	return file__read_at(AT_FDCWD, path, MAX_LIST, false, &db, &len) == 0 &&
	       runtimes__parse_boltdb(builder, db, len);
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

/* Returns false if some container or pod is missing from this database. */
static bool read_sqlite(struct snapshot_builder *builder, const char *path)
{
	static _Atomic bool warned;
	json_auto_t *ids = ids_without_labels(builder->s), *found = NULL;
	struct error err = {0};
	const char *id;
	json_t *labels;
	int r = podman_db__read_labels(path, ids, &found, &err);

	/* A snapshot is still useful without labels, so log this instead of returning an error. */
	if (r == -ELIBACC && !warned) {
		warned = true;
		log_warn("cannot read the labels of podman's containers: %s", err.msg);
	}
	if (r && r != -ENOENT && r != -ENOTDIR)
		skipped__count(&builder->s->skipped, r);
	json_object_foreach(found, id, labels) {
		struct discover_container *c =
			DISCOVER_AT(builder->s->containers, find(&builder->containers, id));
		struct discover_pod *pod = DISCOVER_AT(builder->s->pods, find(&builder->pods, id));

		if (c && c->runtime == RUNTIME_PODMAN && !c->labels)
			c->labels = parse_labels(builder, labels, &c->n_labels);
		if (pod && pod->podman)
			set_podman_pod_labels(builder, pod, labels);
	}
	return json_object_size(found) == json_array_size(ids);
}

/* @bundle is STORAGE/overlay-containers/ID/userdata, or NULL for root's default storage. */
static void read_libpod(struct snapshot_builder *builder, const char *bundle)
{
	static const char default_storage[] = "/var/lib/containers/storage";
	static const char *const sqlite_names[] = {"db.sql", "libpod/db.sql"};
	_cleanup_free_ char *storage = NULL, *bolt = NULL;
	size_t n = bundle ? strlen(bundle) : strlen(default_storage);

	for (int parts = 0; bundle && parts < 3; parts++) {
		while (n && bundle[n - 1] != '/')
			n--;
		n -= n > 0;
	}
	storage = xasprintf("%s%.*s", builder->s->root, (int)n, bundle ?: default_storage);
	for (size_t i = 0; i < ARRAY_SIZE(sqlite_names); i++) {
		_cleanup_free_ char *path = xasprintf("%s/%s", storage, sqlite_names[i]);

		if (read_sqlite(builder, path))
			return;
	}
	/* BoltDB is read without its lock, so try again in case podman was writing. */
	bolt = xasprintf("%s/libpod/bolt_state.db", storage);
	for (int attempt = 0; attempt < 3; attempt++)
		if (read_boltdb(builder, bolt))
			return;
}

static bool same_storage(const char *a, const char *b)
{
	const char *end_a = a ? strstr(a, "-containers/") : NULL;
	const char *end_b = b ? strstr(b, "-containers/") : NULL;

	return end_a && end_b && end_a - a == end_b - b && !memcmp(a, b, (size_t)(end_a - a));
}

/* Read the labels of podman's containers and pods. Most are in the same storage. */
static void read_podman_labels(struct snapshot_builder *builder, const char *const *bundles)
{
	const char *last = NULL;

	for (size_t k = 0; k < builder->s->n_containers; k++) {
		const struct discover_container *c = &builder->s->containers[k];

		if (c->runtime != RUNTIME_PODMAN || c->labels ||
		    (last && same_storage(last, bundles[k])))
			continue;
		read_libpod(builder, bundles[k]);
		last = bundles[k];
	}
}

/* The name is NAMESPACE_NAME_UID, and no part may contain '_'. */
void runtimes__parse_log_dir(struct snapshot_builder *builder, char *directory)
{
	char *rest = directory, *ns = strsep(&rest, "_"), *name = strsep(&rest, "_");
	uint32_t k = find(&builder->pods, rest);

	if (k == DISCOVER_NONE)
		return;
	set_if_missing(builder, &builder->s->pods[k].ns, ns);
	set_if_missing(builder, &builder->s->pods[k].name, name);
}

static void read_kubelet(struct snapshot_builder *builder)
{
	_cleanup_free_ char *path = xasprintf("%s/var/log/pods", builder->s->root);
	_cleanup_closedir_ DIR *d = opendir(path);

	for (struct dirent *e; d && (e = readdir(d));)
		runtimes__parse_log_dir(builder, e->d_name);
}

const char *runtimes__docker_root(struct snapshot_builder *builder, const json_t *daemon)
{
	const char *root = json__text(daemon, "data-root", NULL);

	return root && *root == '/' ? snapshot_builder__intern(builder, root) : NULL;
}

static void describe(struct snapshot_builder *builder, uint32_t k, const char *bundle,
		     const char *docker)
{
	static const char *const bundles[] = {"/run/containers/storage/overlay-containers",
					      "/var/lib/containers/storage/overlay-containers"};
	struct discover_container *c = &builder->s->containers[k];

	if (bundle && read_bundle(builder, c, bundle))
		return;
	for (size_t i = 0; i < ARRAY_SIZE(bundles); i++) {
		_cleanup_free_ char *path = xasprintf("%s/%s/userdata", bundles[i], c->id);

		if (c->runtime == RUNTIME_DOCKER || c->runtime == RUNTIME_CONTAINERD)
			break;
		if (read_bundle(builder, c, path))
			return;
	}
	if (c->runtime == RUNTIME_DOCKER || c->runtime == RUNTIME_UNKNOWN)
		if (read_docker(builder, c, docker))
			return;
	if (c->runtime == RUNTIME_CONTAINERD || c->runtime == RUNTIME_UNKNOWN)
		read_containerd(builder, c);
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
static void propagate_pods(struct snapshot *s)
{
	for (size_t i = 0; i < s->n_cgroups; i++) {
		struct discover_cgroup *c = &s->cgroups[i];

		if (c->pod == DISCOVER_NONE && c->container != DISCOVER_NONE)
			c->pod = s->containers[c->container].pod;
	}
}

void runtimes__describe(struct snapshot_builder *builder)
{
	_cleanup_free_ const char **bundles = xcalloc(builder->s->n_containers, sizeof(*bundles));
	json_auto_t *podman = NULL, *docker = NULL;

	read_kubelet(builder);
	if (!builder->s->n_containers)
		return;
	/* Each container of podman and CRI-O has a conmon, whose arguments locate its files. */
	for (size_t i = 0; i < builder->s->n_processes; i++)
		if (strcmp(builder->s->processes[i].comm, "conmon") == 0)
			runtimes__parse_conmon(builder, &builder->s->processes[i], bundles);
	podman = load(builder, MAX_LIST,
		      "/var/lib/containers/storage/overlay-containers/containers.json");
	runtimes__parse_podman(builder, podman);
	docker = load(builder, MAX_CONFIG, "/etc/docker/daemon.json");
	for (uint32_t k = 0; k < builder->s->n_containers; k++)
		describe(builder, k, bundles[k],
			 runtimes__docker_root(builder, docker) ?: "/var/lib/docker");
	read_podman_labels(builder, bundles);
	/* Scan again for the names of pods that the annotations have just added. */
	read_kubelet(builder);
	propagate_pods(builder->s);
}
