# Validator 3 records nothing that it signs, is killed, and signs past views again: final blocks stay final.
version: 1
name: amnesia_after_restart
seed: 916
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { when: { on: time, atMs: 3000 }, action: { type: crash, validator: 3, unsynced: kept }, forMs: 500 }
byzantine:
  - { validator: 3, strategy: amnesia }
phases: { faultsMs: 10000, settleMsMax: 30000 }
expect: pass
