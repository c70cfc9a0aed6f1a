# SPDX-License-Identifier: GPL-2.0-only
#
# For the Prometheus Operator. For a plain Prometheus, use `spec` as a rule file.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: {name: chaos, namespace: netchaos}
spec:
  groups:
    - name: chaos
      rules:
        - alert: ChaosFaultWithoutEffect
          expr: max by (kind, namespace, run, fault) (chaos_fault_active) == 1 unless count by (kind, namespace, run, fault) (chaos_fault_first_hit_seconds)
          for: 2m
          labels: {severity: info}
          annotations: {summary: "{{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.run }}: fault {{ $labels.fault }} is active but has not hit any packet or process"}
        - alert: ChaosAgentWithoutContact
          expr: chaos_api_last_contact_seconds > 60
          for: 1m
          labels: {severity: warning}
          annotations: {summary: "{{ $labels.instance }}: no response from the API server for {{ $value }} s; faults continue until their planned end"}
        - alert: ChaosRecordIncomplete
          expr: increase(chaos_recorder_lost_events_total[10m]) > 0
          labels: {severity: warning}
          annotations: {summary: "{{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.run }}: the record lacks {{ $value }} events, the verdict may be unknown"}
        - alert: ChaosClockOff
          expr: abs(chaos_clock_offset_seconds) - chaos_clock_epsilon_seconds > 0.5
          for: 5m
          labels: {severity: warning}
          annotations: {summary: "{{ $labels.instance }}: its clock is off by {{ $value }} s, so faults start at a different time there"}
