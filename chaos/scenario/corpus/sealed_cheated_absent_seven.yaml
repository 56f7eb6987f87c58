# Two of seven dealers cheat the two validators that are offline during the DKG, one of them openly when asked to reveal its deal, and both
# withhold their decryption shares.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: sealed_cheated_absent_seven
seed: 363
validators: 7
topology: { type: uniform, delayMs: [2, 8] }
sealing: { keygenWindowMs: 300, perSecond: 40, mix: { valid: 4, failing: 1 } }
workload: { clients: 2, perSecond: 10 }
faults:
  - { type: lateStart, validator: 5, for: 2.5s }
  - { type: lateStart, validator: 6, for: 2.5s }
byzantine:
  - { validator: 0, strategy: absentCheating }
  - { validator: 3, strategy: absentCheating }
phases: { faultsMs: 4.5s }
expect: pass
