# E27: validators 0 and 3 are away by turns and load a snapshot each time, while one of the three that they can ask gives blocks before it other bodies.
version: 1
name: lying_bodies
seed: 2607
validators: 4
topology: { type: uniform, delayMs: [1, 3] }
protocol: { heartbeatMs: 40, proposeDelayMs: 0, snapshotBlocks: 8, commonHeightsApart: 8, joiningLead: 12 }
workload: { perSecond: 60 }
faults:
  - { when: { on: time, atMs: 0 }, action: { type: lateStart, validator: 3 }, forMs: 1200 }
  - { when: { on: time, atMs: 2500 }, action: { type: crash, validator: 0 }, forMs: 1200 }
  - { when: { on: time, atMs: 5000 }, action: { type: crash, validator: 3 }, forMs: 1200 }
byzantine:
  - { validator: 1, strategy: otherBodies }
phases: { faultsMs: 7500 }
expect: pass
