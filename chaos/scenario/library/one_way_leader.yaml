# Validator 0 receives from everybody and reaches nobody: each of its turns as leader costs a view, and the others continue.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: one_way_leader
seed: 903
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { type: cut, from: 0, to: [1, 2, 3], at: 1s, for: 8s }
phases: { faultsMs: 10s, settleMsMax: 30s }
expect: pass
