# All connections break at once, twice within a second: validators reconnect, and hardly a view is lost.
version: 1
name: broken_connections
seed: 930
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { when: { on: time, atMs: 1000 }, action: { type: reset, from: [0, 1, 2, 3], to: [0, 1, 2, 3] } }
  - { when: { on: time, atMs: 2000 }, action: { type: reset, from: [0, 1, 2, 3], to: [0, 1, 2, 3] } }
phases: { faultsMs: 4000, settleMsMax: 30000 }
expect: pass
