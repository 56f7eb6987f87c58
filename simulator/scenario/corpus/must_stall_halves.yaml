# Two against two: neither half has a quorum, so nothing may be finalized, however long the partition lasts.
version: 1
name: must_stall_halves
seed: 20
validators: 4
faults:
  - { when: { on: time, atMs: 0 }, action: { type: partition, groups: [[0, 1], [2, 3]] } }
phases: { faultsMs: 6000 }
expect: stall
