# A plan activates perpetuals on a running chain. Prices slide and jump, and accounts are liquidated, taken over and deleveraged, while a
# validator restarts, another is replaced, and a third begins anew from a snapshot. After every block the module equals its model, no scaled
# base unit is lost and no equity is below 0.
# Covers: MC1, MC4, MC5, DM8
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: margin_plan_members
seed: 2902
validators: 5
protocol: { commonHeightsApart: 16, joiningLead: 30, snapshotBlocks: 16, proposeDelayMs: 60 }
members:
  seats: 4
  changes:
    - { type: rotate, validator: 1, to: 4, at: 2s }
markets: { perSecond: 0 }
modules:
  perSecond: 4
  upgrades: [{ at: 100ms, heightsAhead: 6, modules: [{ name: venue }, { name: oracles }, { name: margin }] }]
workload: { clients: 1, perSecond: 1 }
faults:
  - { type: kill, validator: 0, at: 4.5s, for: 400ms }
  - { type: wipe, validator: 2, at: 8s, for: 300ms }
phases: { faultsMs: 12s }
expect: pass
expectStateSync: [2]
