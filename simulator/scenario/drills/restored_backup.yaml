# A validator restored from a backup learns from its peers what it has signed since, and signs nothing more.
version: 1
name: restored_backup
seed: 924
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { when: { on: time, atMs: 3000 }, action: { type: rollback, validator: 1, saves: 20, hidesCounter: true } }
phases: { faultsMs: 8000, settleMsMax: 30000 }
expect: pass
