# Every fault whose effect can be counted in UDP packets, each on a port of its own, so that all of them are active
# and measured at the same time. faults.sh has the expected results.
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: wire}
spec:
  seed: 7
  duration: 600s
  endpoints: {a: {netns: a}, b: {netns: b}}
  faults:
    - {name: loss, at: 0s, from: a, to: b, match: {proto: udp, dports: 9001}, loss: 10%}
    - {name: correlated, at: 0s, from: a, to: b, match: {proto: udp, dports: 9002}, loss: {probability: 10%, correlation: 50%}}
    - {name: burst, at: 0s, from: a, to: b, match: {proto: udp, dports: 9003}, loss: {probability: 10%, burst: 5}}
    - {name: ge, at: 0s, from: a, to: b, match: {proto: udp, dports: 9004}, loss: {gemodel: {p: 2%, r: 20%, h: 20%, k: 99%}}}
    - {name: state, at: 0s, from: a, to: b, match: {proto: udp, dports: 9005}, loss: {state: {p13: 5%, p31: 30%, p32: 10%, p23: 20%, p14: 2%}}}
    - {name: every, at: 0s, from: a, to: b, match: {proto: udp, dports: 9006}, loss: {every: 7}}
    - {name: normal, at: 0s, from: a, to: b, match: {proto: udp, dports: 9007}, delay: {latency: 80ms, jitter: 20ms, distribution: normal}}
    - {name: uniform, at: 0s, from: a, to: b, match: {proto: udp, dports: 9008}, delay: {latency: 80ms, jitter: 40ms, correlation: 50%}}
    - {name: reorder, at: 0s, from: a, to: b, match: {proto: udp, dports: 9009}, delay: 50ms, reorder: {probability: 25%, gap: 5}}
    - {name: duplicate, at: 0s, from: a, to: b, match: {proto: udp, dports: 9010}, duplicate: 5%}
    - {name: silent, at: 0s, from: a, to: b, match: {proto: udp, dports: 9011}, corrupt: {probability: 5%, kind: silent}}
    - {name: detected, at: 0s, from: a, to: b, match: {proto: udp, dports: 9012}, corrupt: 5%}
    - {name: rate, at: 0s, from: a, to: b, match: {proto: udp, dports: 9013}, rate: {bandwidth: 500kbit, queue: 20kb}}
    - {name: together, at: 0s, from: a, to: b, match: {proto: udp, dports: 9014}, delay: 20ms, loss: 5%, duplicate: 5%}
    - {name: length, at: 0s, from: a, to: b, match: {proto: udp, dports: [9015, 9016], length: 229..}, loss: 100%}
