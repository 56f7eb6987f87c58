# Everything that validator 0 sends is half a second late: the others do not wait for it, and it keeps up with them.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: slow_leader
seed: 904
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { type: delay, from: 0, to: [1, 2, 3], by: 400ms..600ms, at: 1s, for: 8s }
phases: { faultsMs: 10s, settleMsMax: 30s }
expect: pass
