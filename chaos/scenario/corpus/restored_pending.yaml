# Validators restart from a snapshot that holds pending transfers, which expire later all the same.
# Covers: L12
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: restored_pending
seed: 980
validators: 4
topology: { type: uniform, delayMs: [2, 6] }
protocol: { snapshotBlocks: 4 }
workload: { clients: 3, perSecond: 40, mix: { transfer: 1, pend: 5 } }
faults:
  - { type: kill, validator: 1, unsynced: kept, at: 1.2s, for: 100ms }
  - { type: kill, validator: 2, unsynced: kept, at: 2s, for: 100ms }
phases: { faultsMs: 5s }
expect: pass
