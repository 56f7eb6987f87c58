# Validator 3 is cut off while the others lose views, then validator 2 is lost for good: now 3 is needed for every quorum, and only a
# timeout certificate of a view far above its own can bring it there.
# Covers: R6
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: needed_laggard
seed: 54
validators: 4
topology: { type: uniform, delayMs: [2, 6] }
protocol: { deltaMsMin: 20, deltaMsMax: 60, resendMs: 100 }
workload: { perSecond: 6 }
faults:
  - { type: partition, groups: [[0, 1, 2]], at: 500ms }
  - { type: drop, from: [0, 1, 2], to: [0, 1, 2], chance: 100%, kinds: [proposal], at: 600ms }
  - { type: bitFlip, validator: 2, at: 2s }
phases: { faultsMs: 2.2s }
expect: pass
