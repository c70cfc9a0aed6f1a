# SPDX-License-Identifier: GPL-2.0-only
#
# One more service for a Compose project: it runs chaos.yaml on the other services, and exits with the verdict. Copy this
# file beside your own; chaos/docs/ci.md has the command.
services:
  chaos:
    image: ${CHAOS_IMAGE:?the image of a chaos release}
    command: [run, --out, chaos-run, chaos.yaml]
    working_dir: /project
    user: "0"
    # The other containers are found by their processes and cgroups.
    pid: host
    volumes:
      - .:/project
      - /sys/fs/cgroup:/sys/fs/cgroup:ro
    # Without the fq qdisc, delayed packets are queued behind a TAP device.
    devices: [/dev/net/tun]
    cap_drop: [ALL]
    cap_add:
      - NET_ADMIN    # attaches BPF programs
      - SYS_ADMIN    # loads them, and enters the network namespaces of the containers
      - SYS_PTRACE   # reads /proc/PID of their processes
      - KILL         # stops its clients, and is needed for the `kill` fault
      - SETUID       # runs its clients as nobody
      - SETGID
      - DAC_OVERRIDE # writes the run directory into a project that root does not own
    # Docker's AppArmor profile and SELinux deny access to processes outside the container.
    security_opt: ["apparmor=unconfined", "label=disable"]
