# Validator 3 gets bodies late, and no commit vote arrives anywhere. It sees later views certified and even timed out before it may sign its
# commit votes for earlier ones. Proposals are lost in between, so one view ends by TC.
# Covers: R4
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: commit_long_after
seed: 56
validators: 4
topology: { type: uniform, delayMs: [2, 6] }
protocol: { deltaMsMin: 20, deltaMsMax: 60, resendMs: 100 }
workload: { clients: 3, perSecond: 30 }
faults:
  - { type: drop, from: all, to: all, chance: 100%, kinds: [commit], at: 500ms, for: 1s }
  - { type: drop, from: [0, 1, 2], to: 3, chance: 100%, kinds: [transactions], at: 500ms, for: 800ms }
  - { type: delay, from: [0, 1, 2], to: 3, by: 250ms..300ms, kinds: [response], at: 500ms, for: 800ms }
  - { type: drop, from: all, to: all, chance: 100%, kinds: [proposal], at: 900ms, for: 150ms }
phases: { faultsMs: 1.8s }
expect: pass
