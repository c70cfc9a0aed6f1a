// SPDX-License-Identifier: GPL-2.0-only
#include "lib/os/environment.h"

#include "lib/cleanup.h"

#include <string.h>
#include <sys/auxv.h>

/*
 * The variables that chaos itself reads. None names a library, a plugin, a configuration or a
 * directory for temporary files. PATH is only for programs that are executed, and KUBECONFIG is
 * read only by chaos.
 */
static const char *const allowlist[] = {
	"PATH",
	"KUBECONFIG",
	"KUBERNETES_SERVICE_HOST",
	"KUBERNETES_SERVICE_PORT",
	"SSH_CONNECTION",
	"TERM",
	"NO_COLOR",
	"COLUMNS",
	"LINES",
	"LANG",
	"LC_ALL",
	"LC_CTYPE",
	"TZ",
	"NODE_NAME",
	"POD_NAME",
	"MEMORY_LIMIT",
	"HTTPS_PROXY",
	"https_proxy",
	"NO_PROXY",
	"no_proxy",
};

static char **caller;

static const char *value(const char *variable, const char *name)
{
	size_t n = strlen(name);

	return !strncmp(variable, name, n) && variable[n] == '=' ? variable + n + 1 : NULL;
}

const char *environment__get(const char *name)
{
	const char *found = NULL;

	for (char **v = environment__caller(); v && *v && !found; v++)
		found = value(*v, name);
	return found;
}

void environment__sanitize(void)
{
	static char *own[ARRAY_SIZE(allowlist) + 1];
	size_t n = 0;

	if (!getauxval(AT_SECURE))
		return;
	caller = environ;
	for (size_t i = 0; i < ARRAY_SIZE(allowlist); i++) {
		const char *v = environment__get(allowlist[i]);

		if (v)
			own[n++] = (char *)v - strlen(allowlist[i]) - 1;
	}
	environ = own;
}

char **environment__caller(void)
{
	return caller ? caller : environ;
}
