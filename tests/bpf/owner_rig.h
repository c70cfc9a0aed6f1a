/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * owner_rig.h: loads and attaches the socket owner programs as owners.c does, reads their maps, and
 * creates processes and sockets for them. Every helper fails the test if it cannot do its job,
 * except those that return a bool, which children use too and which must not assert.
 */
#ifndef OWNER_RIG_H
#define OWNER_RIG_H

#include "harness.h"

#include "inject/datapath/owners/owners.h"
#include "lib/cleanup.h"
#include "owner.skel.h"

struct rig {
	struct owner_bpf *skel;
	struct chaos_control *control;
	struct owners *o;
};

extern bool kernel_has_scan; /* known when a rig was opened */

/* Uses pidfd_getfd() instead of the iterators, as on old kernels. */
enum { BY_PIDFD = 1 };

struct rig rig__open(int how);
void rig__close(struct rig *rig);
#define _rig_ __attribute__((cleanup(rig__close)))

void rig__set_at(const struct rig *rig, const struct owner_process *p, size_t n, uint64_t as_of_ns);
void rig__set(const struct rig *rig, const struct owner_process *p, size_t n);
void rig__scan(const struct rig *rig);
/* Returns false if there is no such entry. */
bool rig__process(const struct rig *rig, pid_t pid, struct chaos_process *ret);
bool rig__socket(const struct rig *rig, int fd, struct chaos_socket *ret);
/* Returns the owner as a hook would see it. */
uint32_t rig__owner(const struct rig *rig, int fd);
pid_t rig__tgid(const struct rig *rig, int fd);

/* Runs @tests in a network namespace whose loopback device is up. */
int rig__main(const char *name, const struct CMUnitTest *tests, size_t n);

/* A child that executes requests from a socket until it is closed. */
struct rig_child {
	pid_t pid;
	int to;
};

struct rig_child child__start(void);
/* Passes @fd to the child. */
void child__send_fd(const struct rig_child *child, int fd);
/* Makes the child close all descriptors that it was passed. */
void child__close_fds(const struct rig_child *child);
void child__terminate(const struct rig_child *child);
/* Waits for the child's acknowledgement. */
void child__wait_ready(const struct rig_child *child);

/* Runs @f in a child and fails the test if it fails. */
void in_child(bool (*f)(const struct rig *rig), const struct rig *rig);

int socket__make(int family, int type);
int socket__listen(int family, const char *text, uint16_t *ret_port);
int socket__connect(int family, const char *text, uint16_t port);
/* Close it without TIME_WAIT, which would use up the ports. */
void socket__reset(int fd);

#endif
