# Validator 0 receives from everybody and reaches nobody: each of its turns as leader costs a view, and the others continue.
version: 1
name: one_way_leader
seed: 903
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { when: { on: time, atMs: 1000 }, action: { type: cut, from: [0], to: [1, 2, 3] }, forMs: 8000 }
phases: { faultsMs: 10000, settleMsMax: 30000 }
expect: pass
