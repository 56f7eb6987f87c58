# Validators 0 and 3 are down in turn and load a snapshot each time, while one of their three peers serves invalid data, which only costs
# time. The honest peers appear later, so the Byzantine one is asked for pages first.
# Covers: E30
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: lying_servers
seed: 2602
validators: 4
topology: { type: uniform, delayMs: [1, 3] }
protocol: { heartbeatMs: 40, proposeDelayMs: 0, snapshotBlocks: 8, commonHeightsApart: 8, joiningLead: 12 }
workload: { perSecond: 60 }
faults:
  - { type: lateStart, validator: 3, for: 1.2s }
  - { type: kill, validator: 0, at: 2.5s, for: 1.2s }
  - { type: kill, validator: 3, at: 5s, for: 1.2s }
  - { type: delay, from: [0, 1], to: 3, by: 30ms..40ms, kinds: [status, response] }
  - { type: delay, from: [1, 3], to: 0, by: 30ms..40ms, kinds: [status, response] }
byzantine:
  - { validator: 2, strategy: syncLies, chance: 0.7 }
phases: { faultsMs: 7.5s }
expect: pass
expectStateSync: [0, 3]
