# One validator is killed while evicting, all four are pruned and replaced, and then every cold account is revived twice at once.
# yaml-language-server: $schema=../../../../chaos/scenario/scenario.schema.json
version: 1
name: cold_turnover
seed: 3102
validators: 8
topology: { type: uniform, delayMs: 1ms..3ms }
protocol:
  deltaMsMin: 100
  deltaMsMax: 2000
  heartbeatMs: 40
  snapshotBlocks: 32
  commonHeightsApart: 32
  joiningLead: 64
  prunes: true
members:
  seats: 4
  changes:
    - { type: rotate, validator: 0, to: 4, at: 17s }
    - { type: rotate, validator: 1, to: 5, at: 18s }
    - { type: rotate, validator: 2, to: 6, at: 19s }
    - { type: rotate, validator: 3, to: 7, at: 21s }
modules:
  perSecond: 2
  genesis: [{ name: rent }]
workload: { clients: 1, perSecond: 5 }
faults:
  - { type: kill, validator: 2, at: 2.5s, for: 1.5s }
  # The successors never execute the evictions, so they get the leaves only by state sync.
  - { type: kill, validator: 4, at: 0s, for: 15s }
  - { type: kill, validator: 5, at: 0s, for: 16s }
  - { type: kill, validator: 6, at: 0s, for: 17s }
  - { type: kill, validator: 7, at: 0s, for: 20s }
# The revivals wait until the first four have pruned the evictions, which takes about 550 blocks.
phases: { faultsMs: 22s, settleMsMax: 3m }
expect: pass
expectStateSync: [4, 5, 6, 7]
