# Validator 3 starts for the first time when the others have a chain: it catches up and takes part.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: late_joiner
seed: 907
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { type: lateStart, validator: 3, for: 5s }
phases: { faultsMs: 8s, settleMsMax: 30s }
expect: pass
