# Everything that validator 0 sends is half a second late: the others do not wait for it, and it keeps up with them.
version: 1
name: slow_leader
seed: 904
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { when: { on: time, atMs: 1000 }, action: { type: link, from: [0], to: [1, 2, 3], extraDelayMs: [400, 600] }, forMs: 8000 }
phases: { faultsMs: 10000, settleMsMax: 30000 }
expect: pass
