# Each validator reaches only its two neighbours, which form a quorum with it: blocks are still finalized.
version: 1
name: ring_of_majorities
seed: 902
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { when: { on: time, atMs: 1000 }, action: { type: partition, groups: [[0, 1], [1, 2], [2, 3], [3, 0]] }, forMs: 8000 }
phases: { faultsMs: 10000, settleMsMax: 30000 }
expect: pass
