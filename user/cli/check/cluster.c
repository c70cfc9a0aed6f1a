// SPDX-License-Identifier: GPL-2.0-only
/* cluster.c: prints which pods a manifest would select in a cluster, or how its objects would run. */
#include "cli/check/check.h"

#include "cli/cli.h"
#include "k8s/submit/dry_run.h"
#include "lib/json.h"

#include <ctype.h>
#include <string.h>

static const char *text(const json_t *o, const char *key)
{
	return json__text(o, key, "");
}

static void print(const json_t *d)
{
	const json_t *entry, *pod, *fault;
	size_t i, k;

	printf("%s: %s %s/%s\nendpoints\n", text(d, "file"), text(d, "kind"), text(d, "namespace"),
	       text(d, "name"));
	json_array_foreach(json_object_get(d, "endpoints"), i, entry) {
		const json_t *pods = json_object_get(entry, "pods");

		printf("  %s: %s: %zu pod%s\n", text(entry, "endpoint"), text(entry, "rule"),
		       json_array_size(pods), json_array_size(pods) == 1 ? "" : "s");
		json_array_foreach(pods, k, pod)
			printf("    %s/%s on %s\n", text(pod, "namespace"), text(pod, "name"),
			       *text(pod, "node") ? text(pod, "node") : "no node");
	}
	printf("faults\n");
	json_array_foreach(json_object_get(d, "faults"), i, fault)
		printf("  %s: %s\n", text(fault, "fault"), text(fault, "what"));
	if (*text(d, "left_out"))
		printf("left out\n  %s\n", text(d, "left_out"));
	printf("Nothing was touched.\n");
}

static void warn(const char *message)
{
	cli__error(0, "%s", message);
}

int check_cluster__file(const char *file, const struct cluster_check *check, json_t *out)
{
	const struct dry_run_options opts = {.kubeconfig = check->kubeconfig,
					     .context = check->context,
					     .ns = check->ns,
					     .set = check->set,
					     .warn = warn};
	json_auto_t *result = NULL;
	struct error err = {0};

	if (dry_run__resolve(file, &opts, &result, &err))
		return cli__fail(EXIT_USAGE, &err);
	if (check->json)
		json_array_append(out, result);
	else
		print(result);
	return 0;
}

static void print_object(const json_t *o)
{
	const char *runs = text(o, "runs");
	const json_t *reason;
	size_t i;

	printf("%s %s/%s: %s\n", text(o, "kind"), text(o, "namespace"), text(o, "name"),
	       !strcmp(runs, "no")     ? "does not run"
	       : !strcmp(runs, "same") ? "runs the same"
				       : "runs differently");
	json_array_foreach(json_object_get(o, "reasons"), i, reason) {
		_cleanup_free_ char *lines = xstrdup(json_string_value(reason));

		for (char *rest = lines, *line; (line = strsep(&rest, "\n"));) {
			/* Anyone who may create an object chooses parts of this text. */
			for (char *s = line; *s; s++)
				if (iscntrl((unsigned char)*s))
					*s = '?';
			printf("    %s\n", line);
		}
	}
}

int check_cluster__objects(const struct cluster_check *check)
{
	const struct dry_run_options opts = {.kubeconfig = check->kubeconfig,
					     .context = check->context,
					     .ns = check->ns,
					     .warn = warn};
	size_t i, refused = 0, same = 0;
	json_auto_t *list = NULL;
	struct error err = {0};
	const json_t *o;

	if (dry_run__assess(&opts, &list, &err))
		return cli__fail(EXIT_USAGE, &err);
	json_array_foreach(list, i, o) {
		refused += !strcmp(text(o, "runs"), "no");
		same += !strcmp(text(o, "runs"), "same");
		if (!check->json)
			print_object(o);
	}
	if (check->json)
		cli__print_json(list);
	else
		printf("Objects of Chaos Mesh: %zu run the same, %zu differently, %zu not at all. Nothing was touched.\n"
		       "Unlike in Chaos Mesh, `mode: all` includes pods that start later, and a `target` includes its Services; see chaos-mesh.md.\n"
		       "One that is older than the installation of chaos starts only with the annotation netchaos.dev/adopt=true.\n",
		       same, json_array_size(list) - same - refused, refused);
	return refused ? EXIT_USAGE : 0;
}
