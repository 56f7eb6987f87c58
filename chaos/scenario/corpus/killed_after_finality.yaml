# All validators are killed right after one of them saved only finality, when they have voted or proposed in the next view. Their writes are
# kept, and no peer is left to report what they signed there.
# Covers: R9
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: killed_after_finality
seed: 1709
validators: 4
topology: { type: uniform, delayMs: [2, 10] }
faults:
  - { type: kill, validator: 0, unsynced: kept, when: { on: save, validator: 0, content: finality, edge: after, nth: 5 }, for: 50ms }
  - { type: kill, validator: 1, unsynced: kept, when: { on: save, validator: 0, content: finality, edge: after, nth: 5 }, for: 50ms }
  - { type: kill, validator: 2, unsynced: kept, when: { on: save, validator: 0, content: finality, edge: after, nth: 5 }, for: 50ms }
  - { type: kill, validator: 3, unsynced: kept, when: { on: save, validator: 0, content: finality, edge: after, nth: 5 }, for: 50ms }
  - { type: kill, validator: 0, unsynced: kept, when: { on: save, validator: 1, content: finality, edge: after, nth: 12 }, for: 50ms }
  - { type: kill, validator: 1, unsynced: kept, when: { on: save, validator: 1, content: finality, edge: after, nth: 12 }, for: 50ms }
  - { type: kill, validator: 2, unsynced: kept, when: { on: save, validator: 1, content: finality, edge: after, nth: 12 }, for: 50ms }
  - { type: kill, validator: 3, unsynced: kept, when: { on: save, validator: 1, content: finality, edge: after, nth: 12 }, for: 50ms }
phases: { faultsMs: 3s }
expect: pass
