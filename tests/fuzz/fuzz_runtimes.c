// SPDX-License-Identifier: GPL-2.0-only
/*
 * Fuzzes the state of container runtimes and the kubelet: each runtime's container files, directory
 * names in /var/log/pods, and conmon's arguments. Selectors are then run on the parsed result.
 */
#include "inject/discover/runtimes.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "fuzz.h"

#include <jansson.h>

#define HEX(c) c c c c c c c c c c c c c c c c
#define ID(a, b, c, d) HEX(a) HEX(b) HEX(c) HEX(d)

static const char *const cgroups[] = {
	"/machine.slice/libpod-" ID("a", "a", "a", "a") ".scope/container",
	"/machine.slice/machine-libpod_pod_" ID("e", "e", "e", "e") ".slice/libpod-" ID(
		"e", "e", "e", "f") ".scope",
	"/system.slice/docker-" ID("b", "b", "b", "b") ".scope",
	"/kubepods.slice/kubepods-pod11111111_2222_3333_4444_555555555555.slice/cri-containerd-" ID(
		"c", "c", "c", "c") ".scope",
	"/kubepods.slice/kubepods-pod11111111_2222_3333_4444_555555555555.slice/crio-" ID(
		"d", "d", "d", "d") ".scope",
	"/" ID("1", "2", "3", "4"),
};

struct machine {
	struct snapshot s;
	struct snapshot_builder t;
	const char *bundles[8];
};

/* Creates one process in each cgroup. */
static void machine__make(struct machine *m)
{
	memset(m, 0, sizeof(*m));
	m->s = (struct snapshot){.root = "", .arena = arena__new(), .self = 999};
	m->t = (struct snapshot_builder){.s = &m->s, .proc = -1};
	m->s.processes = calloc(ARRAY_SIZE(cgroups), sizeof(*m->s.processes));
	for (size_t i = 0; i < ARRAY_SIZE(cgroups); i++) {
		struct discover_process *p = &m->s.processes[m->s.n_processes++];

		*p = (struct discover_process){.pid = (pid_t)i + 1,
					       .user = "root",
					       .exe = "",
					       .argv = "",
					       .netns = DISCOVER_NONE};
		p->cgroup = snapshot_builder__cgroup(&m->t, cgroups[i], NULL);
	}
	MUST(m->s.n_containers == ARRAY_SIZE(cgroups) && m->s.n_pods == 2);
}

static void machine__reset(struct machine *m)
{
	snapshot_builder__reset(&m->t);
	snapshot__reset(&m->s);
}

static void parse_json(struct machine *m, const uint8_t *data, size_t size)
{
	json_t *j = json_loadb((const char *)data, size, 0, NULL);

	/*
	 * Each new uid adds a pod, which reallocates the array and exposes stale pointers into it.
	 */
	for (uint32_t i = 0; i < m->s.n_containers; i++) {
		runtimes__parse_config(&m->t, &m->s.containers[i], j);
		runtimes__parse_docker(&m->t, &m->s.containers[i], j);
	}
	runtimes__parse_podman(&m->t, j);
	runtimes__docker_root(&m->t, j);
	json_decref(j);
}

static void parse_text(struct machine *m, const uint8_t *data, size_t size)
{
	struct discover_process conmon = {.argv_len = size};
	char *name = fuzz__string(data, size);

	conmon.argv = arena__bytes(m->s.arena, data, size);
	runtimes__parse_conmon(&m->t, &conmon, m->bundles);
	runtimes__parse_log_dir(&m->t, name);
	m->s.pods[0].podman = true;
	m->s.containers[0].runtime = RUNTIME_PODMAN;
	runtimes__parse_boltdb(&m->t, (const char *)data, size);
	free(name);
}

static void check(const struct machine *m)
{
	for (size_t i = 0; i < m->s.n_containers; i++) {
		const struct discover_container *c = &m->s.containers[i];

		MUST(c->pod == DISCOVER_NONE || c->pod < m->s.n_pods);
		MUST(!c->name || *c->name);
		MUST(!m->bundles[i] || *m->bundles[i]);
	}
	for (size_t i = 0; i < m->s.n_pods; i++)
		for (size_t k = 1; k < m->s.pods[i].n_labels; k++)
			MUST(strcmp(m->s.pods[i].labels[k - 1], m->s.pods[i].labels[k]) <= 0);
}

static void choose(const struct machine *m, const char *selector)
{
	struct selector_query t = {0};
	struct discover_match match = {0};
	struct error err = {0};
	int r;

	MUST(selector_query__parse(selector, &t, &err) == 0);
	r = discover__match(&m->s, &t, &match, &err);
	MUST(r == 0 || *err.msg);
	discover_match__reset(&match);
	selector_query__reset(&t);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct machine m;

	machine__make(&m);
	parse_json(&m, data, size);
	parse_text(&m, data, size);
	check(&m);
	choose(&m, "container:web");
	choose(&m, "container:aaaa");
	choose(&m, "pod:default/web");
	choose(&m, "pods:default/app=web,tier=front");
	machine__reset(&m);
	return 0;
}
