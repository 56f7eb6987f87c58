# E26 to E30: validator 3 starts late, uses state sync instead of fetching blocks, and then keeps up with the others.
version: 1
name: joins_by_snapshot
seed: 2601
validators: 4
topology: { type: uniform, delayMs: [1, 3] }
protocol: { heartbeatMs: 40, proposeDelayMs: 0, snapshotBlocks: 16, commonHeightsApart: 16, joiningLead: 24 }
workload: { perSecond: 40 }
faults:
  - { when: { on: time, atMs: 0 }, action: { type: lateStart, validator: 3 }, forMs: 2000 }
phases: { faultsMs: 4000 }
expect: pass
