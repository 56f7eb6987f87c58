# Validator 1 is down for many blocks and several snapshots. It catches up by ranges of final blocks, restarts once more meanwhile, and must
# then vote, since validator 3 goes down.
# Covers: R7
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: long_outage
seed: 7
validators: 4
protocol: { snapshotBlocks: 8, heartbeatMs: 200 }
workload: { clients: 3, perSecond: 12 }
faults:
  - { type: kill, validator: 1, at: 500ms, for: 7s }
  - { type: kill, validator: 1, unsynced: torn, at: 7.55s, for: 100ms }
  - { type: kill, validator: 3, at: 9s, for: 1.5s }
phases: { faultsMs: 12s }
expect: pass
