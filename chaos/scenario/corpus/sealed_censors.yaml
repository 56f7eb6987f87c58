# A leader proposes sealed lanes that do not follow from its inclusion lists, and another validator omits transactions from its lists.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: sealed_censors
seed: 310
validators: 7
topology: { type: uniform, delayMs: [2, 8] }
protocol: { proposeDelayMs: 5 }
sealing: { perSecond: 150, mix: { valid: 1 } }
workload: { clients: 3, perSecond: 5 }
byzantine:
  - { validator: 1, strategy: censoringLeader, chance: 1 }
  - { validator: 3, strategy: censoringLists }
phases: { faultsMs: 6s }
expect: pass
