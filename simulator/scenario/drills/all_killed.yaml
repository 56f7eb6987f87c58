# All validators are killed at once: each recovers from its own disk, and the chain resumes where it was.
version: 1
name: all_killed
seed: 905
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { when: { on: time, atMs: 2000 }, action: { type: crash, validator: 0, unsynced: kept }, forMs: 1000 }
  - { when: { on: time, atMs: 2000 }, action: { type: crash, validator: 1, unsynced: kept }, forMs: 1000 }
  - { when: { on: time, atMs: 2000 }, action: { type: crash, validator: 2, unsynced: kept }, forMs: 1000 }
  - { when: { on: time, atMs: 2000 }, action: { type: crash, validator: 3, unsynced: kept }, forMs: 1000 }
phases: { faultsMs: 6000, settleMsMax: 30000 }
expect: pass
