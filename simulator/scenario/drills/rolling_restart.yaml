# The validators restart cleanly one after the other, as in an upgrade: three are a quorum, and the chain continues.
version: 1
name: rolling_restart
seed: 908
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { when: { on: time, atMs: 500 }, action: { type: upgrade, validator: 0 }, forMs: 500 }
  - { when: { on: time, atMs: 4500 }, action: { type: upgrade, validator: 1 }, forMs: 500 }
  - { when: { on: time, atMs: 8500 }, action: { type: upgrade, validator: 2 }, forMs: 500 }
  - { when: { on: time, atMs: 12500 }, action: { type: upgrade, validator: 3 }, forMs: 500 }
phases: { faultsMs: 14000, settleMsMax: 30000 }
expect: pass
