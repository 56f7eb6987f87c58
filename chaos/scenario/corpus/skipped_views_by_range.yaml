# No proposal arrives for seconds, while timeouts do: more than 16 views are skipped. The next proposal cannot carry all TCs inline, and
# validator 3, which was away, has none of them: it must fetch them by range.
# Covers: R1
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: skipped_views_by_range
seed: 6
validators: 4
topology: { type: uniform, delayMs: [1, 5] }
protocol: { deltaMsMin: 20, deltaMsMax: 80, resendMs: 100 }
faults:
  - { type: drop, from: all, to: all, chance: 100%, kinds: [proposal], at: 1s, for: 8s }
  - { type: kill, validator: 3, at: 1.2s, for: 7s }
phases: { faultsMs: 12s }
expect: pass
