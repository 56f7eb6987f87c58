# The leader tries to revert a certified block. Commit votes come late, so the block is not yet final when it proposes, and is finalized
# anyway.
# Covers: R8
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: strategy_skipped_certificate
seed: 701
validators: 4
topology: { type: uniform, delayMs: [1, 4] }
protocol: { heartbeatMs: 100, proposeDelayMs: 0, resendMs: 100 }
workload: { perSecond: 30 }
faults:
  - { type: delay, from: all, to: all, by: 10ms..40ms, kinds: [commit], for: 3s }
byzantine:
  - { validator: 3, strategy: skippedCertificate, chance: 0.5 }
phases: { faultsMs: 3s }
expect: pass
