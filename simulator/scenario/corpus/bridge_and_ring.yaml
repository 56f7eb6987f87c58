# Partial connectivity that still suffices: first a bridge (only validator 2 reaches all), then a ring in which every neighbourhood of four
# of five is a quorum. Forwarded certificates must make up for the missing votes (R3, R6).
version: 1
name: bridge_and_ring
seed: 5
validators: 5
workload: { perSecond: 6 }
faults:
  - { when: { on: time, atMs: 500 }, action: { type: partition, groups: [[0, 1, 2], [2, 3, 4]] }, forMs: 2500 }
  - {
      when: { on: time, atMs: 4000 },
      action: { type: partition, groups: [[0, 1, 2, 3], [1, 2, 3, 4], [2, 3, 4, 0], [3, 4, 0, 1]] },
      forMs: 3000,
    }
phases: { faultsMs: 8000 }
expect: pass
