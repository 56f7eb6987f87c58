# A plan activates options on a chain with open perpetuals. Series are listed, traded and settled, a jump of the index makes traders
# bankrupt, and a vault ends a round, while a validator restarts, another is replaced, and a third begins anew from a snapshot. After every
# block both modules equal their models, no scaled base unit is lost and no equity is below 0.
# Covers: MC1, MC4, MC5, DM8
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: options_plan_members
seed: 3001
validators: 5
protocol: { commonHeightsApart: 16, joiningLead: 30, snapshotBlocks: 16, proposeDelayMs: 100 }
members:
  seats: 4
  changes:
    - { type: rotate, validator: 1, to: 4, at: 5s }
markets: { perSecond: 0 }
modules:
  perSecond: 1
  prices: [100, 100, 100, 100, 100, 100, 100, 100, 100, 100, 100, 80]
  upgrades:
    - { at: 100ms, heightsAhead: 6, modules: [{ name: venue }, { name: oracles }, { name: margin }] }
    - { at: 3s, heightsAhead: 6, modules: [{ name: options }] }
workload: { clients: 1, perSecond: 1 }
faults:
  - { type: kill, validator: 0, at: 9s, for: 400ms }
  - { type: wipe, validator: 2, at: 12s, for: 300ms }
phases: { faultsMs: 17s }
expect: pass
expectStateSync: [2]
