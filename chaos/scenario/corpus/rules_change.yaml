# A chain under the first rules switches to the latest at height 60, while a leader tries to switch early and to switch back later.
# Covers: R15
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: rules_change
seed: 43
validators: 4
topology: { type: uniform, delayMs: [1, 4] }
protocol: { deltaMsMin: 20, deltaMsMax: 60, heartbeatMs: 20, proposeDelayMs: 0, newRulesFromHeight: 60 }
sealing: {}
workload: { perSecond: 20 }
faults:
  - { type: kill, validator: 1, when: { on: height, height: 58 }, for: 400ms }
byzantine:
  - { validator: 3, strategy: otherRules, chance: 0.5 }
phases: { faultsMs: 1.5s }
expect: pass
