# Validator 3 starts late and loads a snapshot, while one of its three peers serves the preceding blocks with wrong bodies. The honest peers
# appear later and respond more slowly, so the Byzantine one is free when blocks are requested.
# Covers: E27
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: lying_bodies
seed: 2607
validators: 4
topology: { type: uniform, delayMs: [1, 3] }
protocol: { heartbeatMs: 40, proposeDelayMs: 0, snapshotBlocks: 8, commonHeightsApart: 8, joiningLead: 12 }
workload: { perSecond: 60 }
faults:
  - { type: lateStart, validator: 3, for: 1.2s }
  - { type: delay, from: [0, 2], to: 3, by: 30ms..40ms, kinds: [status, response] }
byzantine:
  - { validator: 1, strategy: otherBodies }
phases: { faultsMs: 2.5s }
expect: pass
expectStateSync: [3]
