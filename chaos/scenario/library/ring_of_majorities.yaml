# Each validator reaches only its two neighbours, which form a quorum with it: blocks are still finalized.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: ring_of_majorities
seed: 902
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { type: partition, groups: [[0, 1], [1, 2], [2, 3], [3, 0]], at: 1s, for: 8s }
phases: { faultsMs: 10s, settleMsMax: 30s }
expect: pass
