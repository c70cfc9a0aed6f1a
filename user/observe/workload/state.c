// SPDX-License-Identifier: GPL-2.0-only
#include "observe/workload/state.h"
#include "lib/text.h"

#include <inttypes.h>
#include <string.h>

unsigned int load__first_client(const struct load *l, const struct load_worker *p)
{
	return (unsigned int)(p - l->instances);
}

char *load__with_key(const char *template, int64_t key)
{
	static const char mark[] = "${key}";
	struct text t = {0};

	for (const char *p; (p = strstr(template, mark)); template = p + strlen(mark))
		text__add(&t, "%.*s%" PRId64, (int)(p - template), template, key);
	text__add(&t, "%s", template);
	return text__take(&t);
}

struct store_spec load__spec(const struct load *l, const struct load_worker *p, int client)
{
	return (struct store_spec){
		.ip = p->instance.ip,
		.port = l->cfg.w.port,
		.name = l->key_prefix,
		.object = l->object,
		.client = client,
		.login = &l->cfg.w.login,
		.custom = l->cfg.custom,
		.lookup = p->instance.lookup,
		.lookup_arg = p->instance.lookup_arg,
	};
}
