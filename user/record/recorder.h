/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * recorder.h: writes events.jsonl, the record from which all reports are made. It is append-only.
 * Each event is one complete line, written by one write(2), so everything recorded before a crash
 * can be read after it. Thread-safe.
 *
 * Every event is an object that starts {"t_ns": run time, "type": ...}. Times are CLOCK_MONOTONIC
 * nanoseconds since run time 0 (negative while the lab starts). A value that was not measured is
 * null or absent.
 *
 * type "run", always first:
 *   version 1, name, description, run_id, seed, kernel, tool, duration_ns, start_realtime_ns,
 *   start_monotonic_ns (negative: this host booted after the start), traffic_bin_ns, mechanism,
 *   nodes [name],
 *   faults [{name, parts ["partition"|"loss"] (its fault types), windows [[start_ns,end_ns]], edges
 *            [[from,to]] ("other" = any other peer), sides [[node]] (empty except for a partition),
 *            mechanism, waits_for (a description of the event that triggers it; it then has no
 *            windows), processes_of [node] (only of a fault of processes), written_as (the name of
 *            the fault in the file, if several faults here stand for it: only those on nodes with
 *            the role start)}],
 *   resources [{resource, system, nodes, every_ns}],
 *   probes [{name, nodes, failures, successes, until_ns}] (health probes),
 *   workloads [{name, system, check, nodes, clients, mode "open" | "closed", rate_per_s (open),
 *              arrival "even" | "poisson" (open), think_ns (closed: mean), reads, timeout_ns (of an
 *              attempt), retry {policy "none" | "immediate" | "fixed" | "exponential" |
 *              "full-jitter", delay_ns, base_ns, cap_ns, attempts (limit), budget (fraction; 0 =
 *              none)}, connections "keep" | "new", target (endpoint; null: each client uses its
 *              own)}],
 *   expect [text], allow [text], exempt [text], took_over (true if the faults stayed active since
 *   an earlier process on this node; else absent),
 *   places [{place, endpoint, here}]: the instances of an endpoint, as pods (named ENDPOINT/POD),
 *              or the endpoint itself if it has one. here: the instance is on this host. In
 *              all events below, "node" is an instance or an endpoint. Earlier versions record
 *              no places: every endpoint is one instance.
 *   In the record of one node of a cluster: node (its name), clock_offset_ns and clock_epsilon_ns
 *              (its CLOCK_REALTIME minus the reference is offset +- epsilon; absent or null: not
 *              known).
 *   In a merged record of all nodes (record/merge/merge.h): cluster {nodes [{node, kernel,
 *              mechanism, run_id, clock_offset_ns, clock_epsilon_ns, segments [{from_ns, to_ns,
 *              status (null: without an end event)}]}], missing [{node, why}] (nodes that took
 *              part, but whose records are missing)}.
 *              All other events then have host (the node that recorded
 *              them), except those that are the same on all nodes (faults, phases, the end), and
 *              notes, whose texts start with the host.
 * "phase": phase "lab" | "baseline" | "fault" | "recovery" | "final" | "end"
 * "node": node, event
 * "started" | "ready" | "exited" (by itself) | "ended" (by a fault) | "gone",
 *   command, status
 * "server_exit": a command of a lab node exited during the experiment: node, command, status (exit
 *   status) or signal ("SIGKILL"), last (the last 5 lines of its output, "" for none), fault (the
 *   one that terminated it; absent: it exited by itself)
 * "fault": fault (name), occurrence, event "armed" | "first_hit" | "cleared";
 *   "cleared" has hits {dropped, delayed, reordered, ...: the counters of bpf/chaos_faults.h} (null
 *   = the fault has no such type) and edges [{from, to, matched, matched_bytes, dropped,
 *   first_hit_ns, last_hit_ns}] (run time), both since the start of the run; t_ns of "first_hit" is
 *   the time at which the kernel handled the packet
 * "role": resource, node, send_ns, recv_ns (= t_ns), role "leader" | "follower" | "candidate" |
 *   "none" | "error", claim (bool: the node claims to lead), epoch (int or null), leader (string or
 *   null: the leader that it names: an address and port, a name, etcd's member id in hex), error
 *   (string, only for role "error"), detail (string, may be absent: Redis' replication id, the
 *   cluster's state and epoch, a lease's renewal ...)
 * "role_change": resource, node, from, to, epoch: as in "role"; written after the sample that shows
 *   the change
 * "probe", one result of a health probe: probe (its name), node (may be absent), send_ns,
 *   good (bool), error (string, only if not good)
 * "op", one attempt of an operation: workload, client, node, op "add" | "read" | "request" ...,
 *   value, intended_ns (when the first attempt was due), invoke_ns (null: never sent), return_ns (=
 *   t_ns), outcome "ok" | "fail" (it certainly did not happen; a request: or the response was an
 *   error) | "unknown" (it may have happened), error, intent (int: the operation, unique in the
 *   workload), attempt (int, from 0; absent if 0);
 *   a read has found (bool): the element `value` is there;
 *   use (a write to the resource that a lock protects) has the token as value and, if ok, place
 *   (int from 1): its position among all uses, as counted by the server;
 *   a request may have key (int), status (int: HTTP status), conn (bool: it opened a connection,
 *     or tried to)
 * "load": workload, intents, attempts (sent), late (never sent), over_budget and exhausted
 *   (operations that ended because of the retry budget or the limit on attempts), and {n, p50, p90,
 *   p99, p999, max} of lateness_ns (delay until an attempt was sent, from when it was due and its
 *   client was free), intended_ns and service_ns (attempts that succeeded; from when the operation
 *   was due, and from when it was sent); lateness_counts [bucket, count, ...] (lib/algo/hist.h).
 *     Written
 *   when the clients have stopped
 * "final": workload, node, ok, values [[first,last], ...] (inclusive ranges), error.
 *   Written after the last fault was cleared and the clients have stopped; attempt (int): the last
 *   attempt of each node counts
 * "traffic": node, bin_ns, rx_packets rx_bytes tx_packets tx_bytes rx_syn tx_syn rx_rst tx_rst
 *   dropped: counts of the bin that ended at t_ns
 * "bins": client, server (endpoint names or "other"), proto "tcp" | "udp" | number, port (0: no
 *   port, or the sum of all services without a row of their own), start_ns, bin_ns, n, and arrays
 *   of n integers, each absent if all are 0. Bin i is [start_ns + i * bin_ns, start_ns + (i + 1) *
 *   bin_ns) of run time:
 *   packets bytes (client to server) back_packets back_bytes: IP packets with their link headers,
 *     as on a wire, before our faults. They are counted at the sender or, if that is not on this
 *     host, at the receiver
 *   data_packets back_data_packets: TCP packets with payload; a GSO packet counts once
 *   syn (tuple and ISN not seen before) syn_again synack rst (of the client) back_rst fin back_fin
 *   retransmits back_retransmits (segments that TCP on this host retransmitted, including SYN and
 *     SYN-ACK)
 *   opened closed (at the server, or at the client if the server is not here) dropped (by our
 *     faults, both directions)
 *   connect_us with connect_n (first SYN to first SYN-ACK) first_byte_us with first_byte_n (first
 *     SYN to the server's first payload) rtt_us with rtt_n (smoothed RTT, of some packets): sums
 *     and counts, in the bin in which the time ended, measured at the hook that is nearest to the
 *     client
 * "listen": node, port, queue (connections waiting to be accepted), backlog, overflows, drops
 *   (TcpExtListenOverflows and ListenDrops of the namespace since the start of the run): sampled at
 *   10 Hz, written if a value has changed
 * "drops": node (null: not known), from_ns, reasons {NAME: packets}: packets that the kernel
 *   dropped for its own reasons since from_ns (skb:kfree_skb); NAME is from enum skb_drop_reason in
 *   its BTF, without SKB_DROP_REASON_
 * "resets": node (the sender; null: not known), from_ns, reasons {NAME: RSTs}: RSTs that the
 *   kernel's TCP sent since from_ns (tcp:tcp_send_reset, Linux 6.10); NAME is from enum
 *   sk_rst_reason, without SK_RST_REASON_. RSTs of our faults are not counted
 * "member": endpoint, event "joined" | "left", what (comm, namespace or address), pid (absent: no
 *   process): changes in what the selectors of an endpoint match; at most 64 at a time
 * "place": place, endpoint, event "joined" | "left", here, ip (absent: not known): an instance
 *   appeared, for the first time or in a new namespace, or disappeared. Its probes and clients
 *   follow it. For an instance that is not in the run event, this precedes all other events
 *   about it
 * "vrrp_sender": resource, node (that saw it on its wire), event "appeared" | "stopped", vrid,
 *   family 4 | 6, mac, source (address), priority, interval_ns, from_ns, to_ns (= t_ns: its first
 *   and last advertisement), adverts
 * "garp": resource, node (that saw it), address, mac (the announced one: gratuitous ARP or
 *   unsolicited neighbour advertisement), was (the MAC before, null: none yet), skipped (earlier
 *   moves that were not recorded, above 20 a second; may be absent)
 * "probe_until": probe, until_ns: the end time of a health probe, if it was unknown at the start
 * "left_out": fault: the fault does not start, because its step was skipped
 * "probe_gap": resource, node, from_ns, to_ns: no sample for longer than 5 intervals + 50 ms
 * "note": level "info" | "warning" | "error", text
 * "impairment": kind (impairment.h), fault (absent: all or none), from_ns, to_ns, packets (may be
 *   absent), text: chaos did not do what the experiment says
 * "guard": expr, text: a guard fired and the run was aborted
 * "end", always last: status "complete" | "interrupted" | "failed" | "aborted", reason, restored
 *   (bool), recorder {events, lost_events, probe_gaps, late_bins (bins of "traffic" that were read
 *   so late that counts may be in another bin), unnamed_flows (connections and packets counted
 *   under port 0, because there were too many services), held_up_ns (the longest time by which a
 *   probe was sent late, because chaos itself got no CPU)}
 */
#ifndef CHAOS_RECORD_RECORDER_H
#define CHAOS_RECORD_RECORDER_H

#include "lib/error.h"

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

struct recorder;

/*
 * Create DIR/events.jsonl, which must not exist. Events are discarded until recorder__start(), also
 * those of workers that were started before. @t0_ns: run time 0 (CLOCK_MONOTONIC).
 */
int recorder__open(const char *dir, struct recorder **ret, struct error *err);
void recorder__start(struct recorder *r, int64_t t0_ns);

int64_t recorder__t0(const struct recorder *r);
/*
 * Return the descriptor that a worker (lib/os/worker.h) must keep open to write events; -1 for
 * NULL.
 */
int recorder__fd(const struct recorder *r);

/*
 * Write an event of @type at @mono_ns (CLOCK_MONOTONIC). Steals the reference to @fields, which may
 * be NULL. Times in @fields must already be converted to run time with recorder__t0().
 *
 * Returns 0, or a negative errno if the write fails. In that case the incomplete line is removed,
 * the event counts as lost, and recorder__failed() has the reason. The next event tries again, so
 * recording resumes when the file can grow. On a full disk, frequent events are lost;
 * recorder__close() writes the others into reserved space.
 *
 * Blocks only on the file. If RLIMIT_FSIZE may be reached, the caller must ignore SIGXFSZ.
 */
int recorder__event(struct recorder *r, const char *type, int64_t mono_ns, json_t *fields);

int recorder__failed(const struct recorder *r); /* 0, or the first write error */
/* True if the file was deleted or moved, so that new events are lost. */
bool recorder__is_unlinked(const struct recorder *r);
uint64_t recorder__events(const struct recorder *r);
uint64_t recorder__lost(const struct recorder *r);
void recorder__close(struct recorder *r); /* syncs the file; accepts NULL */

#endif
