# A module runs from genesis and goes to version 2 after the validator set has changed. The signatures of the validator that left do not count, and
# a validator that was down for long loads a snapshot with the module's tables.
# yaml-language-server: $schema=../../scenario/scenario.schema.json
version: 1
name: modules_members
seed: 9262
validators: 5
protocol: { commonHeightsApart: 16, joiningLead: 30, snapshotBlocks: 16 }
members:
  seats: 4
  changes:
    - { type: rotate, validator: 1, to: 4, at: 200ms }
modules:
  perSecond: 40
  genesis: [{ name: lockers, version: 1, parameters: { lifeBlocks: 40 } }]
  upgrades:
    - { at: 3s, defect: noQuorum, modules: [{ name: lockers, version: 2 }] }
    - { modules: [{ name: lockers, version: 2, parameters: { lifeBlocks: 10 } }] }
workload: { clients: 1, perSecond: 2 }
faults:
  - { type: kill, validator: 2, at: 2.6s, for: 4s }
phases: { faultsMs: 7.5s }
expect: pass
expectStateSync: [2]
