# A leader shows one honest validator another block than the rest, and a QC of the rest's block follows. Whoever voted for the other one
# must not commit-vote for it.
# Covers: R4
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: strategy_equivocating_leader
seed: 801
validators: 4
topology: { type: uniform, delayMs: [2, 6] }
protocol: { deltaMsMin: 60, deltaMsMax: 400, heartbeatMs: 200 }
workload: { clients: 2, perSecond: 10 }
byzantine:
  - { validator: 3, strategy: equivocatingLeader, chance: 0.7 }
  - { validator: 3, strategy: doubleVote, chance: 0.7 }
phases: { faultsMs: 4s }
expect: pass
