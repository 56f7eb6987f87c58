# All validators are killed at once: each recovers from its own disk, and the chain resumes where it was.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: all_killed
seed: 905
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { type: kill, validator: 0, unsynced: kept, at: 2s, for: 1s }
  - { type: kill, validator: 1, unsynced: kept, at: 2s, for: 1s }
  - { type: kill, validator: 2, unsynced: kept, at: 2s, for: 1s }
  - { type: kill, validator: 3, unsynced: kept, at: 2s, for: 1s }
phases: { faultsMs: 6s, settleMsMax: 30s }
expect: pass
