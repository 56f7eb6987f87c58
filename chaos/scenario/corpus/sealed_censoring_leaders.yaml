# A leader proposes sealed lanes that do not follow from its inclusion lists, in every way in turn. It needs over eight turns for that.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: sealed_censoring_leaders
seed: 1008
validators: 4
topology: { type: uniform, delayMs: [2, 8] }
protocol: { deltaMsMin: 50, deltaMsMax: 100, proposeDelayMs: 5 }
sealing: { keygenWindowMs: 300, perSecond: 60, mix: { valid: 1 } }
workload: { clients: 1, perSecond: 2 }
byzantine:
  - { validator: 1, strategy: censoringLeader, chance: 0.8 }
phases: { faultsMs: 6s }
expect: pass
