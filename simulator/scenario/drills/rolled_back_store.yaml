# Validator 1 returns with an old journal, which its counter reveals: it refuses to start, since it could double-sign.
version: 1
name: rolled_back_store
seed: 923
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { when: { on: time, atMs: 3000 }, action: { type: rollback, validator: 1, saves: 20 } }
phases: { faultsMs: 8000, settleMsMax: 30000 }
expect: pass
