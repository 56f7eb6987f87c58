# A plan activates private transfers. The operator cheats in every other batch and owners exit, while a validator restarts, another is
# replaced, and a third begins anew from a snapshot.
# Covers: ZK13
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: validity_plan_members
seed: 2201
validators: 5
protocol: { commonHeightsApart: 16, joiningLead: 30, snapshotBlocks: 16, proposeDelayMs: 50 }
members:
  seats: 4
  changes:
    - { type: rotate, validator: 1, to: 4, at: 5s }
markets: { perSecond: 0 }
modules:
  perSecond: 1
  upgrades:
    - { at: 100ms, heightsAhead: 6, modules: [{ name: venue }, { name: validity }] }
workload: { clients: 1, perSecond: 1 }
faults:
  - { type: kill, validator: 0, at: 9s, for: 400ms }
  - { type: wipe, validator: 2, at: 12s, for: 300ms }
phases: { faultsMs: 17s }
expect: pass
expectStateSync: [2]
