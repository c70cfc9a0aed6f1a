# SPDX-License-Identifier: GPL-2.0-only

# The image in your registry: that of a release, or one built by chaos/k8s/Dockerfile.
image: chaos:0.1.0

# Install the CRDs of Chaos Mesh. Set this to false where Chaos Mesh is installed; the agents then ignore its objects.
chaosmesh: true

# Let the agents set the node-wide /sys/kernel/rcu_expedited while they attach to many pods. Runs start and end faster, but RCU
# interrupts all CPUs meanwhile. See "Resource usage on a node" in chaos/docs/kubernetes.md.
rcuExpedited: false

# Additional options for `chaos agent`.
args: []
