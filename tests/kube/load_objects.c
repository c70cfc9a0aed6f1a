// SPDX-License-Identifier: GPL-2.0-only
/*
 * load_objects: the checks of `chaos check --kubeconfig` and of the agents that need no cluster, for
 * thousands of objects in one process. See differential.py.
 *
 *   load_objects <OBJECTS   for each line of JSON, prints why it is refused, or an empty line
 *   load_objects FILE...    for each file, prints it with its variables expanded, or nothing
 */
#include "k8s/agent/schedule/cron.h"
#include "k8s/agent/schedule/schedule.h"
#include "k8s/resource/object.h"
#include "k8s/resource/validate.h"
#include "k8s/submit/manifest.h"
#include "lib/cleanup.h"

#include <stdio.h>
#include <string.h>

static void print_refusal(const char *line)
{
	_cleanup_(cluster_object__reset) struct cluster_object o = {0};
	json_auto_t *obj = json_loads(line, 0, NULL);
	struct error err = {0};
	struct cron cron;
	int r;

	json_object_set_new(json_object_get(obj, "metadata"), "uid", json_string("0"));
	r = run_kind__of(obj) ? object__load(obj, &o, &err) : schedule__load(obj, &cron, &o, &err);
	if (!r && o.kind == &run_kinds[RUN_EXPERIMENT]) {
		const json_t *spec = json_object_get(obj, "spec");

		r = validate__spec(&spec_table, json_object_get(spec, "experiment") ?: spec, &err);
	}
	for (char *s = err.msg; (s = strchr(s, '\n'));)
		*s = '\t';
	puts(!r ? "" : *err.msg ? err.msg : strerror(-r));
}

static void print_expanded(const char *file)
{
	_cleanup_(submission__reset) struct submission s = {0};
	struct error err = {0};

	if (!submission__load(file, NULL, NULL, "default", &s, &err))
		json_dumpf(s.obj, stdout, JSON_COMPACT);
	putchar('\n');
}

int main(int argc, char **argv)
{
	_cleanup_free_ char *line = NULL;
	size_t size = 0;

	for (int i = 1; i < argc; i++)
		print_expanded(argv[i]);
	while (argc == 1 && getline(&line, &size, stdin) > 0)
		print_refusal(line);
	return 0;
}
