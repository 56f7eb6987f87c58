# An upgrade plan switches fast finality on. Then all validators restart, one is replaced, and one that was down since before the plan's
# height loads a snapshot. Each must still know which blocks are fast.
# Covers: FF15
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: fast_by_plan
seed: 35101
validators: 6
protocol: { commonHeightsApart: 16, joiningLead: 30, snapshotBlocks: 16 }
members:
  seats: 5
  changes:
    - { type: rotate, validator: 1, to: 5, at: 6s }
modules:
  perSecond: 0
  upgrades: [{ at: 200ms, heightsAhead: 8, modules: [{ name: fastFinality }] }]
workload: { clients: 2, perSecond: 40 }
faults:
  - { type: kill, validator: 2, at: 200ms, for: 5s }
  - { type: kill, validator: 0, at: 2.5s, for: 200ms }
  - { type: kill, validator: 1, at: 2.5s, for: 200ms }
  - { type: kill, validator: 3, at: 2.5s, for: 200ms }
  - { type: kill, validator: 4, at: 2.5s, for: 200ms }
  - { type: kill, validator: 5, at: 2.5s, for: 200ms }
phases: { faultsMs: 8s }
expect: pass
expectStateSync: [2]
