# Validator 1 dies in the middle of a write: it truncates the torn end, and has forgotten nothing that it signed.
version: 1
name: torn_journal
seed: 922
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { when: { on: time, atMs: 2000 }, action: { type: crash, validator: 1, unsynced: torn }, forMs: 1000 }
phases: { faultsMs: 8000, settleMsMax: 30000 }
expect: pass
