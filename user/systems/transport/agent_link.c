// SPDX-License-Identifier: GPL-2.0-only
#include "systems/transport/agent_link.h"

#include "lib/cleanup.h"
#include "systems/transport/sock.h"

#include <fcntl.h>
#include <libgen.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

static const char *socket_path;

void agent_link__set_path(const char *path)
{
	socket_path = path;
}

/* An address has at most 107 bytes, so the directory is named by a descriptor. */
static int open_socket(const char *path, bool listens)
{
	_cleanup_free_ char *copy = xstrdup(path);
	_cleanup_close_ int dir = open(dirname(copy), O_PATH | O_DIRECTORY | O_CLOEXEC), fd = -1;
	struct sockaddr_un a = {.sun_family = AF_UNIX};
	const char *slash = strrchr(path, '/');

	if (dir < 0)
		return -errno;
	snprintf(a.sun_path, sizeof(a.sun_path), "/proc/self/fd/%d/%s", dir,
		 slash ? slash + 1 : path);
	fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (fd < 0)
		return -errno;
	if (!listens)
		return connect(fd, (struct sockaddr *)&a, sizeof(a)) < 0 ? -errno : TAKE_FD(fd);
	unlink(path);
	/* The file gets the mode of the socket. */
	if (fchmod(fd, 0600) < 0 || bind(fd, (struct sockaddr *)&a, sizeof(a)) < 0 ||
	    listen(fd, SOMAXCONN) < 0)
		return -errno;
	return TAKE_FD(fd);
}

int agent_link__listen(const char *path)
{
	return open_socket(path, true);
}

int agent_link__connect(const char *probe, const char *instance)
{
	_cleanup_free_ char *hello = xasprintf("%s\n%s", probe, instance);
	_cleanup_close_ int fd = socket_path ? open_socket(socket_path, false) : -ENOENT;

	if (fd < 0)
		return fd;
	return send(fd, hello, strlen(hello), MSG_NOSIGNAL) < 0 ? -errno : TAKE_FD(fd);
}

ssize_t agent_link__request(int fd, uint32_t sequence, int64_t deadline_ns,
			    struct agent_response *ret)
{
	const ssize_t header = offsetof(struct agent_response, text);
	ssize_t n;

	if (send(fd, &sequence, sizeof(sequence), MSG_NOSIGNAL) < 0)
		return -errno;
	/* Responses to requests that have timed out may come first. */
	do
		n = sock__recv(fd, (char *)ret, sizeof(*ret), deadline_ns);
	while (n >= header && ret->sequence != sequence);
	return n < 0 ? n : n < header ? -ECONNRESET : n - header;
}
