// SPDX-License-Identifier: GPL-2.0-only
/*
 * heal PID ADDRESS N: kills the process and probes N targets from ADDRESS on until each has
 * responded. Prints the milliseconds from the signal to the first and to the last response.
 */
#include "sample.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netinet/ip.h>
#include <netinet/ip_icmp.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

enum { TARGETS_MAX = 4096, LIMIT_S = 120 };

static bool responded[TARGETS_MAX];

static uint16_t checksum(const void *data, size_t n)
{
	const uint16_t *v = data;
	uint32_t sum = 0;

	for (size_t i = 0; i < n / 2; i++)
		sum += v[i];
	sum = (sum >> 16) + (sum & 0xffff);
	return (uint16_t) ~(sum + (sum >> 16));
}

static void send_probes(int s, uint32_t first, int n)
{
	for (int i = 0; i < n; i++) {
		struct sockaddr_in to = {.sin_family = AF_INET,
					 .sin_addr.s_addr = htonl(first + (uint32_t)i)};
		struct icmphdr echo = {.type = ICMP_ECHO,
				       .un.echo.id = 0x4845,
				       .un.echo.sequence = htons((uint16_t)i)};

		if (responded[i])
			continue;
		echo.checksum = checksum(&echo, sizeof(echo));
		sendto(s, &echo, sizeof(echo), MSG_DONTWAIT, (struct sockaddr *)&to, sizeof(to));
	}
}

/* Returns the number of targets that have responded for the first time. */
static int read_replies(int s, int n)
{
	char buf[256];
	int new = 0;
	ssize_t len;

	while ((len = recv(s, buf, sizeof(buf), MSG_DONTWAIT)) > 0) {
		const struct icmphdr *h = (const void *)(buf + 4 * (buf[0] & 15));
		int i = ntohs(h->un.echo.sequence);

		if (len < 28 || h->type != ICMP_ECHOREPLY || h->un.echo.id != 0x4845 || i >= n ||
		    responded[i])
			continue;
		responded[i] = true;
		new ++;
	}
	return new;
}

int main(int argc, char **argv)
{
	int s = socket(AF_INET, SOCK_RAW | SOCK_CLOEXEC, IPPROTO_ICMP), rcvbuf = 1 << 22;
	int n = argc == 4 ? atoi(argv[3]) : 0, left = n;
	struct in_addr first;
	int64_t began, now = 0, first_ns = 0;

	if (n <= 0 || n > TARGETS_MAX || inet_pton(AF_INET, argv[2], &first) != 1 || s < 0) {
		fprintf(stderr, "heal PID ADDRESS N: %s\n", strerror(errno));
		return 1;
	}
	setsockopt(s, SOL_SOCKET, SO_RCVBUFFORCE, &rcvbuf, sizeof(rcvbuf));
	send_probes(s, ntohl(first.s_addr), n);
	if (read_replies(s, n)) {
		fprintf(stderr, "heal: not all targets are partitioned\n");
		return 1;
	}
	began = sample__clock(CLOCK_MONOTONIC);
	if (kill(atoi(argv[1]), SIGKILL)) {
		perror("heal: kill");
		return 1;
	}
	while (left && now < began + LIMIT_S * 1000000000LL) {
		int new;

		send_probes(s, ntohl(first.s_addr), n);
		new = read_replies(s, n);
		now = sample__clock(CLOCK_MONOTONIC);
		if (new && !first_ns)
			first_ns = now;
		left -= new;
	}
	printf("%.1f %.1f\n", (double)(first_ns - began) / 1e6, (double)(now - began) / 1e6);
	return left != 0;
}
