# A plan switches fast finality on under load. Then validators restart, one is replaced, and one begins anew from a snapshot.
# Covers: FF15
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: fast_finality_upgrade
seed: 3501
validators: 5
protocol: { deltaMsMin: 100, deltaMsMax: 2000, commonHeightsApart: 16, joiningLead: 30, snapshotBlocks: 16 }
members:
  seats: 4
  parameters: { answerMs: 10000, absentMs: 2000 }
  changes:
    - { type: rotate, validator: 1, to: 4, at: 9s }
modules:
  upgrades:
    - { at: 1s, modules: [{ name: fastFinality }] }
workload: { perSecond: 20 }
faults:
  - { type: kill, validator: 0, unsynced: kept, at: 6s, for: 500ms }
  - { type: kill, validator: 3, unsynced: kept, at: 6s, for: 500ms }
  - { type: wipe, validator: 2, at: 16s, for: 500ms }
phases: { faultsMs: 22s, settleMsMax: 90s }
expect: pass
expectStateSync: [2]
