# A chain under the first rules, whose key was generated while a cheated validator was offline, switches to the latest rules. The victim
# complains, and a new key is generated.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: sealed_new_rules
seed: 364
validators: 4
topology: { type: uniform, delayMs: [2, 8] }
protocol: { newRulesFromHeight: 80 }
sealing: { keygenWindowMs: 300, perSecond: 40, mix: { valid: 4, failing: 1 } }
workload: { clients: 2, perSecond: 10 }
faults:
  - { type: lateStart, validator: 3, for: 1.5s }
byzantine:
  - { validator: 0, strategy: absentCheating }
phases: { faultsMs: 7s }
expect: pass
