# E30: validators 0 and 3 are down in turn and load a snapshot each time, while one of their three peers serves invalid data, which only
# costs time. The honest peers appear later, so the Byzantine one is asked for pages first.
version: 1
name: lying_servers
seed: 2602
validators: 4
topology: { type: uniform, delayMs: [1, 3] }
protocol: { heartbeatMs: 40, proposeDelayMs: 0, snapshotBlocks: 8, commonHeightsApart: 8, joiningLead: 12 }
workload: { perSecond: 60 }
faults:
  - { when: { on: time, atMs: 0 }, action: { type: lateStart, validator: 3 }, forMs: 1200 }
  - { when: { on: time, atMs: 2500 }, action: { type: crash, validator: 0 }, forMs: 1200 }
  - { when: { on: time, atMs: 5000 }, action: { type: crash, validator: 3 }, forMs: 1200 }
  - { when: { on: time, atMs: 0 }, action: { type: link, from: [0, 1], to: [3], extraDelayMs: [30, 40], kinds: [status, response] } }
  - { when: { on: time, atMs: 0 }, action: { type: link, from: [1, 3], to: [0], extraDelayMs: [30, 40], kinds: [status, response] } }
byzantine:
  - { validator: 2, strategy: syncLies, chance: 0.7 }
phases: { faultsMs: 7500 }
expect: pass
