# SPDX-License-Identifier: GPL-2.0-only
apiVersion: v2
name: chaos
description: Agents that inject network faults between pods, and check how the software behaves under them.
version: 0.1.0
appVersion: 0.1.0
