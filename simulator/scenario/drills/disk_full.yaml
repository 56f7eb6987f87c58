# Validator 1's disk is full for five seconds: it signs nothing meanwhile, and resumes by itself when space is free.
version: 1
name: disk_full
seed: 921
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { when: { on: time, atMs: 1000 }, action: { type: diskFull, validator: 1 }, forMs: 5000 }
phases: { faultsMs: 10000, settleMsMax: 30000 }
expect: pass
