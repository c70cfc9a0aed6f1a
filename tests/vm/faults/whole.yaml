# A constant delay needs no segmentation: GSO packets stay whole.
apiVersion: netchaos.dev/v1alpha1
kind: Experiment
metadata: {name: whole}
spec:
  seed: 7
  duration: 600s
  endpoints: {a: {netns: a}, b: {netns: b}}
  faults:
    - {name: slow, at: 0s, from: a, to: b, delay: 30ms}
