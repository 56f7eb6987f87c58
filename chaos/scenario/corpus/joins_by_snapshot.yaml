# Validator 3 starts late, uses state sync instead of fetching blocks, and then keeps up with the others.
# Covers: E26 to E30
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: joins_by_snapshot
seed: 2601
validators: 4
topology: { type: uniform, delayMs: [1, 3] }
protocol: { heartbeatMs: 40, proposeDelayMs: 0, snapshotBlocks: 16, commonHeightsApart: 16, joiningLead: 24 }
workload: { perSecond: 40 }
faults:
  - { type: lateStart, validator: 3, for: 2s }
phases: { faultsMs: 4s }
expect: pass
expectStateSync: [3]
