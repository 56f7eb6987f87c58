# Validators restart just after a snapshot, and then get built blocks that name the state before it.
# Covers: FF13
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: verdicts_after_restarts
seed: 131313
validators: 4
topology: { type: uniform, delayMs: [1, 30] }
protocol: { snapshotBlocks: 1 }
builders:
  - { bond: 50000, buildMs: [0, 1] }
workload: { clients: 3, perSecond: 60 }
faults:
  - { type: kill, validator: 0, unsynced: kept, when: { on: save, validator: 0, content: finality, edge: after, nth: 10 }, for: 1ms }
  - { type: kill, validator: 1, unsynced: kept, when: { on: save, validator: 1, content: finality, edge: after, nth: 14 }, for: 1ms }
  - { type: kill, validator: 2, unsynced: kept, when: { on: save, validator: 2, content: finality, edge: after, nth: 18 }, for: 1ms }
  - { type: kill, validator: 3, unsynced: kept, when: { on: save, validator: 3, content: finality, edge: after, nth: 22 }, for: 1ms }
  - { type: kill, validator: 0, unsynced: kept, when: { on: save, validator: 0, content: finality, edge: after, nth: 26 }, for: 1ms }
  - { type: kill, validator: 1, unsynced: kept, when: { on: save, validator: 1, content: finality, edge: after, nth: 30 }, for: 1ms }
  - { type: kill, validator: 2, unsynced: kept, when: { on: save, validator: 2, content: finality, edge: after, nth: 34 }, for: 1ms }
  - { type: kill, validator: 3, unsynced: kept, when: { on: save, validator: 3, content: finality, edge: after, nth: 38 }, for: 1ms }
phases: { faultsMs: 3s }
expect: pass
