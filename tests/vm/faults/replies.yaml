# Faults that reply to a packet, and those that only TCP or ICMP shows.
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: replies}
spec:
  seed: 7
  duration: 600s
  endpoints: {a: {netns: a}, b: {netns: b}}
  faults:
    - {name: rst, at: 0s, from: a, to: b, match: {proto: tcp, dports: 7001}, reset: true}
    - {name: rst-old, at: 0s, from: a, to: b, match: {proto: tcp, dports: 7002, state: established, length: 60..}, reset: true}
    - {name: reject, at: 0s, from: a, to: b, match: {proto: tcp, dports: 7003}, reject: {with: port}}
    - {name: hole, at: 0s, from: a, to: b, match: {proto: icmp}, mtu: {size: 1000}}
    - {name: too-big, at: 0s, from: a, to: b, match: {proto: icmpv6}, mtu: {size: 1300, icmp: true}}
    - {name: pmtu, at: 0s, from: a, to: b, match: {proto: tcp, dports: 7004}, mtu: {size: 1000, icmp: true}}
    - {name: ce, at: 0s, from: a, to: b, match: {proto: tcp, dports: 7005}, ecn: 10%}
    - {name: wire-loss, at: 0s, from: a, to: b, match: {proto: tcp, dports: 7006}, loss: 1%}
