# Validator 1 is down for many blocks and several snapshots. It catches up by ranges of final blocks (R7), restarts once more meanwhile,
# and must then vote, since validator 3 goes down.
version: 1
name: long_outage
seed: 7
validators: 4
protocol: { snapshotBlocks: 8, heartbeatMs: 200 }
workload: { clients: 3, perSecond: 12 }
faults:
  - { when: { on: time, atMs: 500 }, action: { type: crash, validator: 1 }, forMs: 7000 }
  - { when: { on: time, atMs: 7550 }, action: { type: crash, validator: 1, unsynced: torn }, forMs: 100 }
  - { when: { on: time, atMs: 9000 }, action: { type: crash, validator: 3 }, forMs: 1500 }
phases: { faultsMs: 12000 }
expect: pass
