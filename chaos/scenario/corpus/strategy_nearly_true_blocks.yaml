# Validator 1 gets no proposals and no transactions, so it learns of each block by its QC and requests it. A third of the requests go to the
# Byzantine validator, which responds with another block or another body.
# Covers: R4, R7
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: strategy_nearly_true_blocks
seed: 711
validators: 4
topology: { type: uniform, delayMs: [1, 4] }
protocol: { heartbeatMs: 40, proposeDelayMs: 0 }
workload: { perSecond: 30 }
faults:
  - { type: drop, from: [0, 2, 3], to: 1, chance: 100%, kinds: [proposal, transactions], at: 200ms, for: 1.8s }
byzantine:
  - { validator: 3, strategy: nearlyTrueAnswers, chance: 0.8 }
phases: { faultsMs: 2s }
expect: pass
