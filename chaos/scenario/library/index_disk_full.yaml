# Only the index of validator 1 finds the disk full: the validator waits, and resumes with all its receipts.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: index_disk_full
seed: 942
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { type: diskFull, validator: 1, only: index, at: 2s, for: 4s }
phases: { faultsMs: 8s, settleMsMax: 30s }
expect: pass
