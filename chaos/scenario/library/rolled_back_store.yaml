# Validator 1 returns with an old journal, which its counter reveals: it refuses to start, since it could double-sign.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: rolled_back_store
seed: 923
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { type: rollback, validator: 1, saves: 20, at: 3s }
phases: { faultsMs: 8s, settleMsMax: 30s }
expect: pass
