# Sixteen validators generate a key while five are away, in steps that a timer continues. The five catch up with that work, and another
# validator restarts. Certificates go only to some validators, and messages are lost.
# Covers: R3, KG7, KG10
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: sealed_sixteen
seed: 7916
validators: 16
protocol: { heartbeatMs: 100, snapshotBlocks: 8 }
sealing: { keygenWindowMs: 100, perSecond: 4, mix: { valid: 1 } }
workload: { perSecond: 2, mix: { transfer: 1 } }
faults:
  - { type: kill, validator: 11, at: 1ms, for: 1.3s }
  - { type: kill, validator: 12, at: 1ms, for: 1.3s }
  - { type: kill, validator: 13, at: 1ms, for: 1.3s }
  - { type: kill, validator: 14, at: 1ms, for: 1.3s }
  - { type: kill, validator: 15, at: 1ms, for: 1.3s }
  - { type: kill, validator: 0, at: 1.5s, for: 200ms }
  - { type: drop, from: all, to: all, chance: 3%, at: 1.5s, for: 500ms }
phases: { faultsMs: 2s, coreHeights: 1 }
expect: pass
