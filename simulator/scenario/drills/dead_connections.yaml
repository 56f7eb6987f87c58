# Half-open and frozen connections are detected and replaced.
version: 1
name: dead_connections
seed: 931
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { when: { on: time, atMs: 1000 }, action: { type: freeze, from: [3], to: [0, 1, 2] }, forMs: 8000 }
  - { when: { on: time, atMs: 12000 }, action: { type: halfOpen, from: [3], to: [0, 1, 2] } }
phases: { faultsMs: 13000, settleMsMax: 60000 }
expect: pass
