// SPDX-License-Identifier: GPL-2.0-only
#include "lib/os/resolver.h"
#include "lib/algo/hash.h"
#include "lib/algo/intern.h"
#include "lib/array.h"
#include "lib/cleanup.h"
#include "lib/file.h"
#include "lib/memory.h"
#include "lib/os/netns.h"
#include "lib/text.h"

#include <ctype.h>
#include <fcntl.h>
#include <linux/openat2.h>
#include <sched.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/syscall.h>

/* A hosts file that blocks advertisements has a few megabytes. */
enum { HOSTS_MAX = 16 << 20, CONTAINER_FILE_MAX = 64 << 10 };
enum { HOSTS, RESOLV_CONF, N_FILES };

/*
 * The copies are written to a tmpfs that covers a directory for a moment. This one always exists.
 */
#define STAGE "/proc"

static const struct {
	const char *path, *staged;
} files[N_FILES] = {
	[HOSTS] = {"/etc/hosts", STAGE "/hosts"},
	[RESOLV_CONF] = {"/etc/resolv.conf", STAGE "/resolv.conf"},
};

struct resolver_files {
	struct netns_id netns;
	char *text[N_FILES]; /* NULL: the file of this machine */
};

static struct resolver_files *resolvers;
static size_t n_resolvers;

static struct resolver_files *find(int netns_fd)
{
	struct netns_id id;

	if (!n_resolvers || netns_fd < 0 || netns__id(netns_fd, &id))
		return NULL;
	for (size_t i = 0; i < n_resolvers; i++)
		if (netns_id__equal(&resolvers[i].netns, &id))
			return &resolvers[i];
	return NULL;
}

void resolver__forget(int netns_fd)
{
	struct resolver_files *x = find(netns_fd);

	if (!x)
		return;
	for (size_t i = 0; i < N_FILES; i++)
		free(x->text[i]);
	*x = resolvers[--n_resolvers];
	if (!n_resolvers)
		free(TAKE_PTR(resolvers));
}

/* Takes ownership of the strings. */
static void define(int netns_fd, char *hosts, char *resolv_conf)
{
	struct resolver_files x = {.text = {[HOSTS] = hosts, [RESOLV_CONF] = resolv_conf}};

	resolver__forget(netns_fd);
	if (!netns__id(netns_fd, &x.netns)) {
		*ARRAY_ADD(resolvers, n_resolvers) = x;
		return;
	}
	free(hosts);
	free(resolv_conf);
}

/* Returns the next word of @line, which is overwritten, in lower case, or NULL. */
static char *next_word(char **line)
{
	char *word = strtok_r(NULL, " \t\r\n", line);

	for (char *c = word; c && *c; c++)
		*c = (char)tolower((unsigned char)*c);
	return word;
}

/* Appends a @line of a hosts file without the names in @omitted, unless it has no other name. */
static void add_line(struct text *t, char *line, const struct intern *omitted)
{
	const size_t start = t->n;
	const char *address;

	line[strcspn(line, "#")] = '\0';
	address = strtok_r(line, " \t\r", &line);
	for (const char *name; address && (name = next_word(&line));)
		if (intern__find(omitted, name, strlen(name)) == HASH_NONE)
			text__add(t, "%s %s", t->n == start ? address : "", name);
	if (t->n > start)
		text__add(t, "\n");
}

/*
 * It is not enough to come first. The C library returns the addresses of all lines with a name, and
 * prefers a loopback address, such as that of a developer's `127.0.0.1 db`.
 */
static char *before_own_hosts(const char *hosts)
{
	_cleanup_free_ char *own = NULL, *words = xstrdup(hosts);
	_cleanup_(intern__reset) struct intern defined = {0};
	struct text t = {0};
	char *rest = words;
	size_t n;

	for (const char *word; (word = next_word(&rest));)
		if (strcmp(word, "localhost") != 0)
			intern__put(&defined, word, strlen(word));
	if (file__read(files[HOSTS].path, HOSTS_MAX, &own, &n))
		own = NULL;
	text__add(&t, "%s", hosts);
	for (rest = own; rest;)
		add_line(&t, strsep(&rest, "\n"), &defined);
	return text__take(&t);
}

void resolver__add_hosts(int netns_fd, const char *hosts)
{
	define(netns_fd, before_own_hosts(hosts), NULL);
}

/*
 * The container controls its files. A symlink must not lead out of @root, and a FIFO or a device
 * must not be opened.
 */
static char *read_in_root(int root, const char *path)
{
	struct open_how how = {.flags = O_PATH | O_CLOEXEC,
			       .resolve = RESOLVE_IN_ROOT | RESOLVE_NO_MAGICLINKS};
	_cleanup_close_ int fd = (int)syscall(SYS_openat2, root, path, &how, sizeof(how));
	_cleanup_free_ char *link = xasprintf("/proc/self/fd/%d", fd);
	struct stat st;
	char *text;
	size_t n;

	if (fd < 0 || fstat(fd, &st) || !S_ISREG(st.st_mode) || !st.st_size ||
	    file__read(link, CONTAINER_FILE_MAX, &text, &n))
		return NULL;
	return text;
}

void resolver__copy(int netns_fd, pid_t pid)
{
	_cleanup_free_ char *path = xasprintf("/proc/%d/root", pid);
	_cleanup_close_ int root = open(path, O_PATH | O_DIRECTORY | O_CLOEXEC);

	if (root >= 0)
		define(netns_fd, read_in_root(root, files[HOSTS].path),
		       read_in_root(root, files[RESOLV_CONF].path));
}

static void mount_file(size_t i, const char *text)
{
	_cleanup_close_ int fd = open(files[i].staged, O_WRONLY | O_CREAT | O_CLOEXEC, 0644);
	const size_t n = strlen(text);

	/* The umask must not hide the file from a client, which runs as another user. */
	if (fd >= 0 && !fchmod(fd, 0644) && write(fd, text, n) == (ssize_t)n)
		mount(files[i].staged, files[i].path, NULL, MS_BIND, NULL);
}

static void mount_files(const struct resolver_files *x)
{
	if (unshare(CLONE_NEWNS) || mount(NULL, "/", NULL, MS_REC | MS_SLAVE, NULL) ||
	    mount("tmpfs", STAGE, "tmpfs", MS_NOSUID | MS_NODEV | MS_NOEXEC, "mode=755"))
		return;
	for (size_t i = 0; i < N_FILES; i++)
		if (x->text[i])
			mount_file(i, x->text[i]);
	/* A bind mount needs a file to cover, and a bare system has none. */
	if (x->text[HOSTS] && access(files[HOSTS].path, F_OK))
		mount("overlay", "/etc", "overlay", MS_RDONLY, "lowerdir=" STAGE ":/etc");
	umount2(STAGE, MNT_DETACH);
}

void resolver__enter(int netns_fd)
{
	const struct resolver_files *x = find(netns_fd);

	if (x)
		mount_files(x);
}

void resolver__pin(const char *name, const char *ip)
{
	_cleanup_free_ char *line = xasprintf("%s %s\n", ip, name), *text = before_own_hosts(line);

	mount_files(&(struct resolver_files){.text[HOSTS] = text});
}
