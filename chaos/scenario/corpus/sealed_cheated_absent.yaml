# A dealer cheats the validator that is offline during the DKG, and later withholds its decryption shares. The others decrypt everything
# together with the returned validator.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: sealed_cheated_absent
seed: 365
validators: 4
topology: { type: uniform, delayMs: [2, 8] }
sealing: { keygenWindowMs: 300, perSecond: 40, mix: { valid: 4, failing: 1 } }
workload: { clients: 2, perSecond: 10 }
faults:
  - { type: lateStart, validator: 3, for: 2.5s }
byzantine:
  - { validator: 0, strategy: absentCheating }
phases: { faultsMs: 4.5s }
expect: pass
