// SPDX-License-Identifier: GPL-2.0-only
#include "explore/runner/pod.h"

#include "explore/runner/archive.h"
#include "explore/runner/cluster.h"
#include "lib/cleanup.h"
#include "lib/clock.h"
#include "lib/file.h"
#include "spec/experiment/experiment.h"
#include "systems/library.h"

#include <curl/curl.h>
#include <fcntl.h>
#include <link.h>
#include <string.h>
#include <sys/sendfile.h>
#include <sys/stat.h>

struct pod_install {
	const char *dir;
	struct error *err;
};

static int copy(const char *from, const char *dir, const char *name, struct error *err)
{
	_cleanup_free_ char *to = xasprintf("%s/%s", dir, name);
	_cleanup_close_ int in = open(from, O_RDONLY | O_CLOEXEC), out = -1;
	struct stat st;
	ssize_t n = 1;

	if (in < 0 || fstat(in, &st) < 0)
		return err__set(err, -errno, "cannot read %s: %s", from, strerror(errno));
	out = open(to, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0755);
	while (out >= 0 && n > 0)
		n = sendfile(out, in, NULL, (size_t)st.st_size + 1);
	return out < 0 || n < 0 ? err__set(err, -errno, "cannot write %s: %s", to, strerror(errno))
				: 0;
}

/* Copy a loaded library. The program itself and the kernel's vDSO have no path: skip them. */
static int copy_library(struct dl_phdr_info *info, size_t size, void *arg)
{
	const struct pod_install *i = arg;
	const char *name = strrchr(info->dlpi_name, '/');

	(void)size;
	return name ? copy(info->dlpi_name, i->dir, name + 1, i->err) : 0;
}

/* Copy the dynamic loader that the executable names in PT_INTERP. */
static int copy_loader(struct dl_phdr_info *info, size_t size, void *arg)
{
	const struct pod_install *i = arg;

	(void)size;
	for (size_t k = 0; k < info->dlpi_phnum; k++)
		if (info->dlpi_phdr[k].p_type == PT_INTERP)
			return copy((const char *)info->dlpi_addr + info->dlpi_phdr[k].p_vaddr,
				    i->dir, strrchr(CLUSTER_LOADER, '/') + 1, i->err);
	return 0;
}

int pod__install(const char *dir, struct error *err)
{
	struct pod_install i = {dir, err};
	int r;

	/* Experiments load these on demand. If one is missing, the trial that needs it says so. */
	curl_url_cleanup(curl_url());
	for (enum library_id id = 0; id < LIBRARY_COUNT; id++)
		library__open(id);
	r = copy("/proc/self/exe", dir, "chaos", err);
	if (r)
		return r;
	r = dl_iterate_phdr(copy_library, &i);
	if (r)
		return r;
	return dl_iterate_phdr(copy_loader, &i);
}

int pod__run_trial(const char *file, const _Atomic int *stop, int wake_fd, json_t **ret,
		   struct error *err)
{
	/* The image's own loader would not find the libraries of chaos. */
	static const char *const chaos[] = {CLUSTER_LOADER, "--library-path", CLUSTER_CHAOS,
					    CLUSTER_CHAOS "/chaos", NULL};
	static const char dir[] = CLUSTER_CHAOS "/run";
	_cleanup_(cleanup_pool) struct pool *pool = pool__new(chaos, 1);
	_cleanup_free_ char *yaml = NULL;
	struct pool_result res = {0};
	size_t len;
	int r = file__read(file, EXPERIMENT_MAX_BYTES, &yaml, &len);

	/* The image may contain nothing but its server. */
	mkdir("/run", 0755);
	mkdir("/tmp", 01777);
	if (r)
		return err__set(err, r, "cannot read %s: %s", file, strerror(-r));
	r = pool__start(pool, dir, yaml, "", 0, err);
	if (r)
		return r;
	do
		r = pool__wait(pool, NS_PER_S, wake_fd, &res);
	while (r == -EAGAIN && !*stop);
	if (r)
		return *stop ? -EINTR : r;
	json_decref(res.summary);
	if (*stop)
		return -EINTR;
	*ret = archive__pack(&res, dir);
	return 0;
}
