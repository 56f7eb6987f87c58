# No honest proposal arrives until more than 16 views have failed. Then the Byzantine validator builds below the last certified block, which
# is final only at validator 2. The missing TC is not among the inline ones, so it must be requested, and it does not exist.
# Covers: R1, R8
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: strategy_skipped_certificate_far
seed: 702
validators: 4
topology: { type: uniform, delayMs: [1, 4] }
protocol: { deltaMsMin: 20, deltaMsMax: 60, heartbeatMs: 100, proposeDelayMs: 0, resendMs: 60 }
workload: { perSecond: 40 }
faults:
  - { type: drop, from: [0, 1, 2], to: all, chance: 100%, kinds: [proposal], at: 500ms, for: 4s }
  - { type: drop, from: all, to: [0, 1, 3], chance: 100%, kinds: [commit], at: 350ms, for: 4.15s }
  - { type: cut, from: 2, to: [0, 1, 3], at: 350ms, for: 4.15s }
byzantine:
  - { validator: 3, strategy: skippedCertificate }
phases: { faultsMs: 4.5s }
expect: pass
