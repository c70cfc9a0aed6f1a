// SPDX-License-Identifier: GPL-2.0-only
#include "observe/expand.h"
#include "lib/cleanup.h"
#include "lib/str/template.h"
#include "lib/text.h"
#include "lib/str/argv.h"

#include <string.h>

static const char *lookup(const struct instance *p, const char *name, struct error *err)
{
	const char *dot = strrchr(name, '.');
	const char *value = p->lab ? lab__lookup(p->lab, p->name, name) : NULL;

	if (value)
		return value;
	if (!strcmp(name, "ip"))
		return p->ip;
	if (dot && !strcmp(dot, ".ip") && p->set) {
		_cleanup_free_ char *endpoint = xstrndup(name, (size_t)(dot - name));

		return instance__address_of(p, endpoint, err);
	}
	if (!strcmp(name, "node"))
		return *p->name ? p->name : "localhost";
	return NULL;
}

const char *instance__lookup(const char *name, void *instance)
{
	return lookup(instance, name, NULL);
}

struct instance_expansion {
	const struct instance *instance;
	struct error why; /* an endpoint has no address */
};

static const char *lookup_with_reason(const char *name, void *arg)
{
	struct instance_expansion *x = arg;

	return lookup(x->instance, name, &x->why);
}

char *instance__expand(const struct instance *p, const char *template, struct error *err)
{
	struct instance_expansion x = {.instance = p};
	char *text = template__expand(template, lookup_with_reason, &x, err);

	if (!text && x.why.code)
		err__set(err, x.why.code, "%s", x.why.msg);
	else if (!text && p->lab) /* its error message lists the known names */
		return lab__expand(p->lab, p->name, template, err);
	return text;
}

void expanded_system__reset(struct custom_system *s)
{
	free(s->command);
	free(s->url);
	free(s->send);
	free(s->leader_re);
	free(s->candidate_re);
	free(s->follower_re);
	free(s->epoch_re);
}

/*
 * Quotes each argument for the shell. The command is split before expansion, because a value may
 * contain spaces.
 */
static char *expand_command(const struct instance *p, const char *command, struct error *err)
{
	_cleanup_free_ char **argv = NULL;
	_cleanup_(cleanup_text) struct text t = {0};

	if (argv__split(command, &argv) < 0)
		return NULL;
	text__add(&t, "exec");
	for (char **w = argv; *w; w++) {
		_cleanup_free_ char *arg = instance__expand(p, *w, err);

		if (!arg)
			return NULL;
		text__add(&t, " '");
		for (const char *c = arg; *c; c++)
			text__add(&t, *c == '\'' ? "'\\''" : "%c", *c);
		text__add(&t, "'");
	}
	return text__take(&t);
}

static char *expand_pattern(const struct instance *p, const char *pattern, struct error *err)
{
	return template__is_in_pattern(pattern) ? instance__expand(p, pattern, err)
						: xstrdup(pattern);
}

int instance__expand_system(const struct instance *p, const struct custom_system *sys,
			    struct custom_system *ret, struct error *err)
{
	const struct {
		const char *from;
		char **to;
		char *(*expand)(const struct instance *p, const char *text, struct error *err);
	} fields[] = {
		{sys->command, &ret->command, sys->no_sh ? expand_command : instance__expand},
		{sys->url, &ret->url, instance__expand},
		{sys->send, &ret->send, instance__expand},
		{sys->leader_re, &ret->leader_re, expand_pattern},
		{sys->candidate_re, &ret->candidate_re, expand_pattern},
		{sys->follower_re, &ret->follower_re, expand_pattern},
		{sys->epoch_re, &ret->epoch_re, expand_pattern},
	};

	expanded_system__reset(ret);
	*ret = *sys;
	for (size_t i = 0; i < ARRAY_SIZE(fields); i++)
		*fields[i].to = NULL;
	for (size_t i = 0; i < ARRAY_SIZE(fields); i++) {
		if (!fields[i].from)
			continue;
		*fields[i].to = fields[i].expand(p, fields[i].from, err);
		if (!*fields[i].to)
			return -EINVAL;
	}
	return 0;
}
