# One fault of each type that the simulator has, and one strategy. Each planted bug of patches/faults.patch leaves one without effect.
# Partition and cut leave each validator a quorum, and the wiped store is empty, or a checker would notice the missing fault first.
# yaml-language-server: $schema=../../chaos/scenario/scenario.schema.json
version: 1
name: every_fault
seed: 1
weights: [8, 8, 8, 1, 1, 1, 1, 1]
application: "null"
protocol: { heartbeatMs: 50 }
workload: { clients: 1, perSecond: 10 }
phases: { faultsMs: 2s, coreHeights: 1 }
byzantine:
  - { validator: 3, strategy: delayedReplay }
faults:
  - { type: lateStart, validator: 4, for: 100ms }
  - { type: wipe, validator: 4, at: 10ms, for: 10ms }
  - { type: message, message: { from: 0, to: 1, kind: status }, delaysMs: [20] }
  - { type: wrongResult, validator: 5, height: 2, for: 500ms }
  - { type: clockSkew, validator: 0, by: 100ms, at: 100ms, for: 200ms }
  - { type: clockDrift, validator: 1, partsPerMillion: 1000, at: 100ms, for: 200ms }
  - { type: slowDisk, validator: 2, by: 5ms, at: 100ms, for: 200ms }
  - { type: delay, from: 0, to: all, by: 5ms, at: 100ms, for: 200ms }
  - { type: bandwidth, from: 1, to: all, bytesPerSecond: 1MB, at: 100ms, for: 200ms }
  - { type: cut, from: 0, to: 6, at: 300ms, for: 200ms }
  - { type: stall, from: all, to: 7, at: 300ms, for: 200ms }
  - { type: freeze, from: all, to: 4, at: 300ms, for: 200ms }
  - { type: reset, from: 0, to: 1, at: 550ms }
  - { type: partition, groups: [[0, 1, 2, 3, 4, 5, 6], [0, 1, 2, 7]], at: 600ms, for: 200ms }
  - { type: kill, validator: 4, at: 600ms, for: 50ms }
  - { type: pause, validator: 6, at: 600ms, for: 50ms }
  - { type: restart, validator: 4, at: 800ms, for: 50ms }
  - { type: diskFull, validator: 6, at: 800ms, for: 500ms }
  - { type: diskError, validator: 4, at: 1100ms, for: 300ms }
  - { type: halfOpen, from: 7, to: 0, at: 1s }
  - { type: bitFlip, validator: 5, at: 1500ms }
  - { type: truncate, validator: 6, at: 1500ms }
  - { type: rollback, validator: 7, at: 1500ms }
