// SPDX-License-Identifier: GPL-2.0-only
/* checks_words.c: the result of a check for summary.json, and the names in its words. */
#include "judge/analysis/checks_internal.h"

#include <string.h>

static const char *process_name(const void *ctx, int32_t process)
{
	struct checks *c = (struct checks *)ctx;
	const char *node = NULL;

	if (process <= CHECK_AFTER)
		return process == CHECK_BEFORE ? "an earlier client" : "a later client";
	if (process < FINAL)
		snprintf(c->process, sizeof(c->process), "the final read on %s",
			 history__node(c->h, FINAL_OF(process)));
	else if (process == FINAL)
		return "the final read";
	for (size_t i = 0; process >= 0 && i < c->n && !node; i++)
		if (c->ops[i].process == process && c->from[i] >= 0)
			node = history__node(c->h, history__op(c->h, (size_t)c->from[i]).node);
	if (node)
		snprintf(c->process, sizeof(c->process), "client %d on %s", process, node);
	return c->process;
}

static const char *key_name(const void *ctx, uint32_t key)
{
	struct checks *c = (struct checks *)ctx;
	const struct history_workload *w = &c->h->workloads[c->workload];

	if (!strcmp(w->check, "register") || !strcmp(w->check, "cas"))
		snprintf(c->key, sizeof(c->key), "%s/%u", w->name, key);
	else
		snprintf(c->key, sizeof(c->key), "%s", w->name);
	return c->key;
}

static const char *value_name(const void *ctx, int64_t value)
{
	struct checks *c = (struct checks *)ctx;

	snprintf(c->value, sizeof(c->value), "%lld", (long long)(value + c->offset));
	return c->value;
}

static json_t *number(int64_t v)
{
	return v == CHECK_NIL ? json_null() : json_integer(v);
}

static json_t *witness_op(const struct checks *c, size_t i)
{
	static const char *const kinds[] = {
		[CHECK_READ] = "read",	       [CHECK_WRITE] = "write",
		[CHECK_CAS] = "cas",	       [CHECK_ADD] = "add",
		[CHECK_CONTAINS] = "read",     [CHECK_PUSH] = "push",
		[CHECK_POP] = "pop",	       [CHECK_ACQUIRE] = "acquire",
		[CHECK_RELEASE] = "release",   [CHECK_EXPIRE] = "lease ends",
		[CHECK_OTHER] = "refused cas",
	};
	const struct check_op *o = &c->ops[i];
	bool elsewhere = o->process <= CHECK_AFTER, final = c->from[i] < 0 && !elsewhere;
	const struct history_op from =
		c->from[i] >= 0 ? history__op(c->h, (size_t)c->from[i])
				: (struct history_op){.node = final ? FINAL_OF(o->process) : -1};
	json_t *j = json_object();

	json_object_set_new(j, "op",
			    json_string(final			? "final read"
					: from.verb == VERB_USE ? "use"
								: kinds[o->kind]));
	json_object_set_new(j, "client", c->from[i] < 0 ? json_null() : json_integer(o->process));
	json_object_set_new(j, "node",
			    from.node < 0 ? json_null()
					  : json_words(history__node(c->h, from.node)));
	json_object_set_new(j, "key", json_integer(o->key));
	json_object_set_new(j, "value",
			    number(o->value == CHECK_NIL ? CHECK_NIL : o->value + c->offset));
	if (o->kind == CHECK_CAS || o->kind == CHECK_OTHER)
		json_object_set_new(j, "expect", number(o->arg));
	json_object_set_new(j, "invoke_s", json_seconds(o->invoke_ns));
	json_object_set_new(j, "return_s",
			    o->outcome == CHECK_UNKNOWN ? json_null()
							: json_seconds(o->complete_ns));
	json_object_set_new(j, "outcome",
			    json_string(o->outcome == CHECK_UNKNOWN ? "unknown" : "ok"));
	return j;
}

#define WITNESS_MAX 50 /* operations that are listed */

void checks__row(const struct checks *c, const char *suffix, const char *check, const char *verdict,
		 const struct check_result *res, const char *words, json_t *out)
{
	const struct history_workload *w = &c->h->workloads[c->workload];
	json_t *witness = json_array(), *name = json_sprintf("%s%s", w->name, suffix);
	bool counted = res && strcmp(verdict, "unknown") != 0;

	for (size_t i = 0; res && i < res->n_witness && i < WITNESS_MAX; i++)
		json_array_append_new(witness, witness_op(c, res->witness[i]));
	json_array_append_new(out, json_pack("{s:o,s:s,s:s,s:o,s:o,s:o}", "name", name, "check",
					     check, "verdict", verdict, "violations",
					     counted ? json_integer(res->violations) : json_null(),
					     "witness", witness, "words", json_words(words)));
}

struct check_names checks__names(const struct checks *c)
{
	return (struct check_names){process_name, key_name, c->offset ? value_name : NULL, c};
}
