# SPDX-License-Identifier: GPL-2.0-only

# Your image, built by chaos/k8s/Dockerfile.
image: chaos:0.1.0

# The kinds NetworkChaos, Schedule and Workflow. false where Chaos Mesh is installed: it keeps them, and the agents ignore its
# objects.
chaosmesh: true

# Let the agents set the node-wide /sys/kernel/rcu_expedited while they attach to many pods. Runs start and end faster, but RCU
# interrupts all CPUs meanwhile. See "What it costs a node" in chaos/docs/kubernetes.md.
rcuExpedited: false

# More options of `chaos agent`.
args: []
