# A plan activates blobs. They stay readable without any f validators while one returns by state sync and one is replaced.
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: blobs_state_sync
seed: 1717
validators: 5
protocol: { deltaMsMin: 100, deltaMsMax: 2000, commonHeightsApart: 16, joiningLead: 30, snapshotBlocks: 16 }
members:
  seats: 4
  changes:
    - { type: rotate, validator: 1, to: 4, at: 5s }
modules:
  perSecond: 2
  upgrades:
    - { at: 200ms, modules: [{ name: namespaces }, { name: blobs }] }
workload: { clients: 1, perSecond: 5 }
faults:
  - { type: kill, validator: 2, at: 2.5s, for: 2s }
phases: { faultsMs: 9s }
expect: pass
