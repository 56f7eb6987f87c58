# A chain under the first rules, whose key was generated while a cheated validator was offline, switches to the latest rules. The victim
# complains, and a new key is generated.
version: 1
name: sealed_new_rules
seed: 364
validators: 4
topology: { type: uniform, delayMs: [2, 8] }
protocol: { newRulesFromHeight: 80 }
sealing: { keygenWindowMs: 300, perSecond: 40, mix: { valid: 4, failing: 1 } }
workload: { clients: 2, perSecond: 10 }
faults:
  - { when: { on: time, atMs: 0 }, action: { type: lateStart, validator: 3 }, forMs: 1500 }
byzantine:
  - { validator: 0, strategy: absentCheating }
phases: { faultsMs: 7000 }
expect: pass
