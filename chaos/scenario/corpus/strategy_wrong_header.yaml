# A leader whose header or body is wrong in one place, under load, so that each block has a root of its own.
# Covers: R2, R14
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: strategy_wrong_header
seed: 737
validators: 4
topology: { type: uniform, delayMs: [1, 4] }
protocol: { deltaMsMin: 20, deltaMsMax: 60, heartbeatMs: 20, proposeDelayMs: 0 }
workload: { perSecond: 40 }
faults:
  - { type: delay, from: all, to: all, by: 5ms..40ms, kinds: [commit], at: 500ms, for: 2.5s }
byzantine:
  - { validator: 3, strategy: wrongStateRoot, chance: 0.5 }
phases: { faultsMs: 3s }
expect: pass
