// SPDX-License-Identifier: GPL-2.0-only
/* reexec.c: a process with many threads, one of which executes the program again every few milliseconds. */
#include <pthread.h>
#include <unistd.h>

enum { IDLE_THREADS = 100, INTERVAL_US = 1000 };

static void *idle(void *arg)
{
	pause();
	return arg;
}

static void *execute(void *arg)
{
	char **argv = arg;

	usleep(INTERVAL_US);
	execv(argv[0], argv);
	return NULL;
}

int main(int argc, char **argv)
{
	pthread_t thread;

	(void)argc;
	for (int i = 0; i < IDLE_THREADS; i++)
		pthread_create(&thread, NULL, idle, NULL);
	pthread_create(&thread, NULL, execute, argv);
	pause();
	return 1;
}
