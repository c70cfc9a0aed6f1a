// SPDX-License-Identifier: GPL-2.0-only
/*
 * secret.c: a password or token may be outside of the experiment: in a cluster in a Secret,
 * {secretKeyRef: {name, key}}; on this machine in a file or an environment variable, {file: PATH}
 * or {env: NAME}. The experiment, and all files written from it, have only this reference. The
 * process of the run gets the values separately.
 */
#include "spec/experiment/parse.h"
#include "lib/cleanup.h"
#include "lib/memory.h"

static const struct option_def ref_options[] = {
	OPTION("name", MANUAL, .like = OPTION_STRING, .required = true, .example = "db",
	       .help = "Name of the Secret, in the object's namespace."),
	OPTION("key", MANUAL, .like = OPTION_STRING, .required = true, .example = "password",
	       .help = "Key in the Secret."),
};
static const struct option_table ref_table =
	KEYS("a key of a Secret", "Where the value is.", ref_options);

static const struct option_def secret_options[] = {
	OPTION("secretKeyRef", MANUAL, .sub = &ref_table,
	       .help = "In a cluster: the key of a Secret that has it."),
	OPTION("file", MANUAL, .like = OPTION_STRING, .example = "/run/secrets/db",
	       .help = "On this machine: the file that has it, in its first line."),
	OPTION("env", MANUAL, .like = OPTION_STRING, .example = "DB_PASSWORD",
	       .help = "On this machine: the environment variable that has it."),
};
const struct option_table secret_table =
	KEYS("a secret", "The text, or where it is.", secret_options, .scalar = ".");

/* {file: PATH} or {env: NAME} as "file:PATH" or "env:NAME" */
static void parse_local(struct reader *r, const struct yaml_node *n, const char *kind,
			char **ret_ref)
{
	_cleanup_free_ char *value = NULL;

	if (r->ctx->place != EXPERIMENT_LOCAL)
		reader__error(r, n->pos,
			      "in a cluster a secret is in a Secret; expected secretKeyRef");
	else if (reader__string(r, n, "text", &value))
		*ret_ref = xasprintf("%s:%s", kind, value);
}

void parse_secret(struct reader *r, const struct yaml_node *n, char **ret_text, char **ret_ref)
{
	const struct yaml_node *ref;
	char *name = NULL, *key = NULL;

	if (n->kind != YAML_MAPPING) {
		reader__string(r, n, "text", ret_text);
		return;
	}
	if (!reader__table(r, n, &secret_table, NULL))
		return;
	if (n->n != 2) {
		reader__error(r, n->pos, "expected one of secretKeyRef, file and env");
		return;
	}
	if (yaml__get(n, "file"))
		parse_local(r, yaml__get(n, "file"), "file", ret_ref);
	if (yaml__get(n, "env"))
		parse_local(r, yaml__get(n, "env"), "env", ret_ref);
	ref = yaml__get(n, "secretKeyRef");
	if (ref && reader__table(r, ref, &ref_table, NULL) && yaml__get(ref, "name") &&
	    yaml__get(ref, "key") && reader__string(r, yaml__get(ref, "name"), "a name", &name) &&
	    reader__string(r, yaml__get(ref, "key"), "a key", &key)) {
		if (r->ctx->place == EXPERIMENT_LOCAL)
			reader__error(r, n->pos,
				      "Secrets are of a cluster; expected text, file or env");
		else if (strpbrk(name, "/:?#%") || *name == '.')
			reader__error(r, ref->pos, "`%.64s` cannot be the name of a Secret", name);
		else
			*ret_ref = xasprintf("%s/%s", name, key);
	}
	free(name);
	free(key);
}

char **experiment__secret(const struct experiment *e, size_t i, const char **ret_ref)
{
	for (size_t k = 0; k < e->n_roles; k++) {
		struct probe_spec *w = &e->roles[k];

		if (w->password_ref && !i--)
			return *ret_ref = w->password_ref, (char **)&w->config.password;
		if (w->token_ref && !i--)
			return *ret_ref = w->token_ref, (char **)&w->config.token;
	}
	for (size_t k = 0; k < e->n_workloads; k++) {
		struct workload_login *l = &e->workloads[k].login;

		if (l->password_ref && !i--)
			return *ret_ref = l->password_ref, &l->password;
	}
	return NULL;
}
