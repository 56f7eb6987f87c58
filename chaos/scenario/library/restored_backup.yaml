# A validator restored from a backup learns from its peers what it has signed since, and signs nothing more.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: restored_backup
seed: 924
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { type: rollback, validator: 1, saves: 20, hidesCounter: true, at: 3s }
phases: { faultsMs: 8s, settleMsMax: 30s }
expect: pass
