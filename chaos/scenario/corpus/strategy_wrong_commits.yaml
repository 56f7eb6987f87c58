# Commit votes make blocks final before they are checked, and those of validator 3 are wrong. While validator 0 is away, the others hold
# blocks as final that have no valid certificate. Validator 1 crashes and forgets them, and whom it has blamed.
# Covers: SP14, R11
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: strategy_wrong_commits
seed: 114
validators: 4
protocol: { deltaMsMin: 20, deltaMsMax: 100, resendMs: 100, proofDelayMs: 50 }
workload: { perSecond: 40 }
faults:
  - { type: kill, validator: 0, at: 0ms, for: 800ms }
  - { type: kill, validator: 1, at: 500ms, for: 100ms }
  - { type: kill, validator: 2, at: 1.5s, for: 100ms }
byzantine:
  - { validator: 3, strategy: wrongCommits }
phases: { faultsMs: 2s }
expect: pass
