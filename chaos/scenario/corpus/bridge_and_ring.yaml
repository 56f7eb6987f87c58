# Partial connectivity that still suffices: first a bridge (only validator 2 reaches all), then a ring of four around validator 4, in which
# each reaches a quorum and not the one opposite. Forwarded certificates must make up for the missing votes.
# Covers: R3, R6
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: bridge_and_ring
seed: 5
validators: 5
workload: { perSecond: 6 }
faults:
  - { type: partition, groups: [[0, 1, 2], [2, 3, 4]], at: 500ms, for: 2.5s }
  - { type: partition, groups: [[0, 1, 4], [1, 2, 4], [2, 3, 4], [3, 0, 4]], at: 4s, for: 3s }
phases: { faultsMs: 8s }
expect: pass
