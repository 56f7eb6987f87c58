# A leader names a true root that is older than the one its parent names, early in the run.
# Covers: R2
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: execution_below_parent
seed: 7403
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
