# E27: validator 3 comes late and loads a snapshot, while one of the three that it can ask gives the blocks before it other bodies.
# The honest ones are heard later and answer more slowly, so the liar is the one who is free when blocks are wanted.
version: 1
name: lying_bodies
seed: 2607
validators: 4
topology: { type: uniform, delayMs: [1, 3] }
protocol: { heartbeatMs: 40, proposeDelayMs: 0, snapshotBlocks: 8, commonHeightsApart: 8, joiningLead: 12 }
workload: { perSecond: 60 }
faults:
  - { when: { on: time, atMs: 0 }, action: { type: lateStart, validator: 3 }, forMs: 1200 }
  - { when: { on: time, atMs: 0 }, action: { type: link, from: [0, 2], to: [3], extraDelayMs: [30, 40], kinds: [status, response] } }
byzantine:
  - { validator: 1, strategy: otherBodies }
phases: { faultsMs: 2500 }
expect: pass
