# Two of seven dealers cheat the two validators that are offline during the DKG, one of them openly when asked to reveal its deal, and both
# withhold their decryption shares.
version: 1
name: sealed_cheated_absent_seven
seed: 363
validators: 7
topology: { type: uniform, delayMs: [2, 8] }
sealing: { keygenWindowMs: 300, perSecond: 40, mix: { valid: 4, failing: 1 } }
workload: { clients: 2, perSecond: 10 }
faults:
  - { when: { on: time, atMs: 0 }, action: { type: lateStart, validator: 5 }, forMs: 2500 }
  - { when: { on: time, atMs: 0 }, action: { type: lateStart, validator: 6 }, forMs: 2500 }
byzantine:
  - { validator: 0, strategy: absentCheating }
  - { validator: 3, strategy: absentCheating }
phases: { faultsMs: 4500 }
expect: pass
