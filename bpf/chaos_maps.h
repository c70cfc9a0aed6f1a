/* SPDX-License-Identifier: (GPL-2.0-only OR BSD-2-Clause) */
/*
 * chaos_maps.h: the list of maps that the programs of a run share. README.md explains their
 * purpose. lib/maps.h declares them for the programs; user space creates them and finds them by
 * name.
 */
#ifndef CHAOS_MAPS_H
#define CHAOS_MAPS_H

/*
 * X(name, type, flags, entries, key, value). The integer keys are the fault number in windows, the
 * endpoint number in traffic, the tgid in processes, the cgroup v2 ID in cgroups, the kernel
 * address of a socket in open_sockets, and the inode number of a network namespace in
 * netns_endpoints. The entry counts are defaults; user space overrides those that depend on the
 * experiment.
 */
#define CHAOS_MAPS(X)                                                                           \
	X(control, ARRAY, BPF_F_MMAPABLE, 1, __u32, struct chaos_control)                       \
	X(windows, ARRAY, BPF_F_MMAPABLE, 64, __u32, struct chaos_windows)                      \
	X(rules, ARRAY, 0, 1024, __u32, struct chaos_rule)                                      \
	X(tables, ARRAY, 0, CHAOS_TABLES_USER, __u32, __s32)                                    \
	X(pairs, HASH, 0, 4096, struct chaos_pair_key, struct chaos_pair)                       \
	X(flow_cache, PERCPU_ARRAY, 0, 1, __u32, struct flow_cache_slots)                       \
	X(idents, HASH, 0, 4096, struct chaos_addr, struct chaos_ident)                         \
	X(prefixes, LPM_TRIE, BPF_F_NO_PREALLOC, 4096, struct chaos_prefix, struct chaos_ident) \
	X(neighbours, LRU_HASH, 0, 256, struct neighbour_key, struct neighbour)                 \
	X(exempt, HASH, 0, 1024, struct chaos_exempt_key, __u8)                                 \
	X(established, HASH, BPF_F_NO_PREALLOC, 1, __u64, __u8)                                 \
	X(hooks, ARRAY, 0, 1024, __u32, struct chaos_hook)                                      \
	X(streams, LRU_HASH, 0, 1, __u64, struct stream)                                        \
	X(flow_positions, LRU_HASH, 0, 1024, __u64, struct flow_position)                       \
	X(requests, LRU_HASH, 0, 1, __u64, __u32)                                               \
	X(devices, HASH, 0, 1024, struct chaos_device_key, struct chaos_device)                 \
	X(ports, ARRAY, 0, 2048, __u32, struct chaos_port)                                      \
	X(rule_states, HASH, 0, 4096, struct chaos_rule_state_key, struct rule_state)           \
	X(verdict_cache, ARRAY, 0, CHAOS_VERDICT_SLOTS, __u32, struct cached_verdict)           \
	X(transit, ARRAY, 0, 1024, __u32, struct chaos_transit)                                 \
	X(flow_cpus, ARRAY, 0, CHAOS_FLOW_CPUS, __u32, __u32)                                   \
	X(edges, PERCPU_HASH, 0, 16384, struct chaos_edge_key, struct chaos_edge_counts)        \
	X(traffic, PERCPU_ARRAY, 0, 1024, __u32, struct chaos_traffic)                          \
	X(stats, PERCPU_ARRAY, 0, 1, __u32, struct chaos_stats)                                 \
	X(captures, PERCPU_ARRAY, 0, 1, __u32, struct chaos_capture)                            \
	X(scratch, PERCPU_ARRAY, 0, 2, __u32, struct scratch)                                   \
	X(sockets, SK_STORAGE, BPF_F_NO_PREALLOC | BPF_F_CLONE, 0, int, struct chaos_socket)    \
	X(open_sockets, HASH, BPF_F_NO_PREALLOC, 65536, __u64, struct chaos_open_socket)        \
	X(translated, LRU_HASH, 0, 4096, struct chaos_conn_key, __u32)                          \
	X(processes, HASH, BPF_F_NO_PREALLOC, 65536, __u32, struct chaos_process)               \
	X(cgroups, HASH, BPF_F_NO_PREALLOC, 4096, __u64, __u32)                                 \
	X(owner_idents, HASH, 0, 4096, struct chaos_owner_key, struct chaos_ident)              \
	X(series_ids, HASH, 0, 64, struct chaos_series, __u32)                                  \
	X(series_keys, ARRAY, BPF_F_MMAPABLE, 64, __u32, struct chaos_series)                   \
	X(series_lock, ARRAY, 0, 1, __u32, struct series_lock)                                  \
	X(bins, ARRAY, BPF_F_MMAPABLE, 64, __u32, struct chaos_bins)                            \
	X(recording, ARRAY, BPF_F_MMAPABLE, 1, __u32, struct chaos_recording)                   \
	X(services, ARRAY, BPF_F_MMAPABLE, 1, __u32, struct chaos_services)                     \
	X(conns, LRU_HASH, 0, CHAOS_CONNS_MAX, struct chaos_conn_key, struct chaos_conn)        \
	X(pending_reads, HASH, 0, 8192, __u64, struct pending_read)                             \
	X(ended_reads, LRU_HASH, 0, 8192, __u64, struct pending_read)                           \
	X(read_counts, ARRAY, 0, CHAOS_READ_SLOTS, __u32, struct read_count)                    \
	X(marks, LRU_HASH, 0, 4096, struct chaos_conn_key, __u32)                               \
	X(senders, LRU_HASH, 0, 1, struct sender_key, __u32)                                    \
	X(netns_endpoints, HASH, 0, 1024, __u32, struct chaos_netns)                            \
	X(drops, HASH, 0, 4096, struct chaos_reason_key, __u64)                                 \
	X(resets, HASH, 0, 4096, struct chaos_reason_key, __u64)

#endif
