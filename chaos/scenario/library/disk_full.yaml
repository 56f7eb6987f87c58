# Validator 1's disk is full for five seconds: it signs nothing meanwhile, and resumes by itself when space is free.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: disk_full
seed: 921
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { type: diskFull, validator: 1, at: 1s, for: 5s }
phases: { faultsMs: 10s, settleMsMax: 30s }
expect: pass
