# E30: a new node abandons one snapshot for another. Late responses about the first are not held against their senders.
version: 1
name: snapshot_given_up
seed: 2719
validators: 4
topology: { type: uniform, delayMs: [1, 3] }
protocol: { heartbeatMs: 40, proposeDelayMs: 0, snapshotBlocks: 8, commonHeightsApart: 8, joiningLead: 12 }
workload: { perSecond: 60 }
faults:
  - { when: { on: time, atMs: 0 }, action: { type: lateStart, validator: 3 }, forMs: 1200 }
  - { when: { on: time, atMs: 2500 }, action: { type: crash, validator: 0 }, forMs: 1200 }
  - { when: { on: time, atMs: 5000 }, action: { type: crash, validator: 3 }, forMs: 1200 }
byzantine:
  - { validator: 2, strategy: syncLies, chance: 0.25 }
phases: { faultsMs: 7500 }
expect: pass
