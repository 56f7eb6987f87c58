# A plan activates custody on a running chain without an encrypted mempool. Witnesses without accounts report and sign, while a validator
# restarts, another is replaced, and a third begins anew from a snapshot. After every block the module equals its model.
# Covers: CU3, CU5, MK41
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: custody_plan_members
seed: 5501
validators: 5
protocol: { commonHeightsApart: 16, joiningLead: 30, snapshotBlocks: 16, proposeDelayMs: 100 }
members:
  seats: 4
  changes:
    - { type: rotate, validator: 1, to: 4, at: 4s }
modules:
  perSecond: 1
  upgrades:
    - { at: 100ms, heightsAhead: 6, modules: [{ name: custody }] }
workload: { clients: 1, perSecond: 1 }
faults:
  - { type: kill, validator: 0, at: 7s, for: 400ms }
  - { type: wipe, validator: 2, at: 9s, for: 300ms }
phases: { faultsMs: 12s }
expect: pass
expectStateSync: [2]
