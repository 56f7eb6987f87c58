# Store and counter are old copies, so the start detects nothing. Nothing is finalized meanwhile, so incoming certificates carry votes of
# validator 1 that its records lack. It must stop signing before it equivocates.
# Covers: failure 10
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: failure_10_own_vote_comes_back
seed: 60
validators: 4
topology: { type: uniform, delayMs: [2, 6] }
protocol: { deltaMsMin: 20, deltaMsMax: 100, heartbeatMs: 100, resendMs: 100 }
workload: { perSecond: 10 }
faults:
  - { type: drop, from: all, to: all, chance: 100%, kinds: [commit], at: 500ms, for: 2s }
  - { type: pause, validator: 3, at: 600ms, for: 900ms }
  - { type: rollback, validator: 1, saves: 15, hidesCounter: true, at: 1.45s }
phases: { faultsMs: 3s }
expect: pass
