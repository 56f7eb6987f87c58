# Validator 3 records nothing that it signs, is killed, and signs past views again: final blocks stay final.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: amnesia_after_restart
seed: 916
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { type: kill, validator: 3, unsynced: kept, at: 3s, for: 500ms }
byzantine:
  - { validator: 3, strategy: amnesia }
phases: { faultsMs: 10s, settleMsMax: 30s }
expect: pass
