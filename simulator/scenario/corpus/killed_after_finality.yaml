# R9: all validators are killed right after one of them saved only finality, when they have voted or proposed in the next view. Their
# writes are kept, and no peer is left to report what they signed there.
version: 1
name: killed_after_finality
seed: 1709
validators: 4
topology: { type: uniform, delayMs: [2, 10] }
faults:
  - when: { on: save, validator: 0, content: finality, edge: after, nth: 5 }
    action: { type: crash, validator: 0, unsynced: kept }
    forMs: 50
  - when: { on: save, validator: 0, content: finality, edge: after, nth: 5 }
    action: { type: crash, validator: 1, unsynced: kept }
    forMs: 50
  - when: { on: save, validator: 0, content: finality, edge: after, nth: 5 }
    action: { type: crash, validator: 2, unsynced: kept }
    forMs: 50
  - when: { on: save, validator: 0, content: finality, edge: after, nth: 5 }
    action: { type: crash, validator: 3, unsynced: kept }
    forMs: 50
  - when: { on: save, validator: 1, content: finality, edge: after, nth: 12 }
    action: { type: crash, validator: 0, unsynced: kept }
    forMs: 50
  - when: { on: save, validator: 1, content: finality, edge: after, nth: 12 }
    action: { type: crash, validator: 1, unsynced: kept }
    forMs: 50
  - when: { on: save, validator: 1, content: finality, edge: after, nth: 12 }
    action: { type: crash, validator: 2, unsynced: kept }
    forMs: 50
  - when: { on: save, validator: 1, content: finality, edge: after, nth: 12 }
    action: { type: crash, validator: 3, unsynced: kept }
    forMs: 50
phases: { faultsMs: 3000 }
expect: pass
