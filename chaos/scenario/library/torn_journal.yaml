# Validator 1 dies in the middle of a write: it truncates the torn end, and has forgotten nothing that it signed.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: torn_journal
seed: 922
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { type: kill, validator: 1, unsynced: torn, at: 2s, for: 1s }
phases: { faultsMs: 8s, settleMsMax: 30s }
expect: pass
