# An organisation that starts late is admitted, and loads a snapshot. Before that a founder is expelled, which leaves three
# validators. It must stop writing at once, with its writers.
# Covers: OG2, OG3, OG4, OG8
# yaml-language-server: $schema=../../../../chaos/scenario/scenario.schema.json
version: 1
name: consortium_state_sync
seed: 2802
validators: 5
protocol: { deltaMsMin: 100, deltaMsMax: 2000, commonHeightsApart: 16, joiningLead: 30, snapshotBlocks: 16 }
members:
  seats: 4
  changes:
    - { type: expel, validator: 3, at: 3s }
    - { type: join, validator: 4, at: 7s }
modules:
  genesis: [{ name: consortium }]
faults:
  - { type: kill, validator: 4, at: 0s, for: 7s }
phases: { faultsMs: 12s }
expect: pass
expectStateSync: [4]
