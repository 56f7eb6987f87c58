# Validator 3 uses state sync twice within a few views. What it signed before the first stays on its disk.
# Covers: E30
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: two_beginnings
seed: 2702
validators: 4
topology: { type: uniform, delayMs: [1, 3] }
protocol: { heartbeatMs: 40, proposeDelayMs: 0, snapshotBlocks: 8, commonHeightsApart: 8, joiningLead: 12 }
workload: { perSecond: 60 }
faults:
  - { type: lateStart, validator: 3, for: 1.2s }
  - { type: kill, validator: 0, at: 2.5s, for: 1.2s }
  - { type: kill, validator: 3, at: 5s, for: 1.2s }
byzantine:
  - { validator: 2, strategy: syncLies, chance: 0.9 }
phases: { faultsMs: 7.5s }
expect: pass
expectStateSync: [3]
