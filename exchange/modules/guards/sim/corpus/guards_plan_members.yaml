# A plan activates the guards on a chain with open perpetuals. Bots are paused and resume, and second keys act, while a validator restarts,
# another is replaced, and a third begins anew from a snapshot. After every block the module equals its model.
# Covers: X68, X69, DM8
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: guards_plan_members
seed: 3011
validators: 5
protocol: { commonHeightsApart: 16, joiningLead: 30, snapshotBlocks: 16, proposeDelayMs: 100 }
members:
  seats: 4
  changes:
    - { type: rotate, validator: 1, to: 4, at: 4s }
markets: { perSecond: 0 }
modules:
  perSecond: 1
  prices: [100, 100, 101, 100]
  upgrades:
    - { at: 100ms, heightsAhead: 6, modules: [{ name: venue }, { name: oracles }, { name: margin }] }
    - { at: 3s, heightsAhead: 6, modules: [{ name: guards }] }
workload: { clients: 1, perSecond: 1 }
faults:
  - { type: kill, validator: 0, at: 7s, for: 400ms }
  - { type: wipe, validator: 2, at: 9s, for: 300ms }
phases: { faultsMs: 12s }
expect: pass
expectStateSync: [2]
