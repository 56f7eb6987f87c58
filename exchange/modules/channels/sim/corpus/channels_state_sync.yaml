# A plan activates channels. Disputes go on while one validator returns by state sync and one is replaced.
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: channels_state_sync
seed: 2020
validators: 5
protocol: { deltaMsMin: 100, deltaMsMax: 2000, commonHeightsApart: 16, joiningLead: 30, snapshotBlocks: 16 }
members:
  seats: 4
  changes:
    - { type: rotate, validator: 1, to: 4, at: 5s }
modules:
  perSecond: 2
  upgrades:
    - { at: 200ms, modules: [{ name: channels }] }
workload: { clients: 1, perSecond: 2 }
faults:
  - { type: kill, validator: 2, at: 1.5s, for: 3s }
phases: { faultsMs: 6.5s }
expect: pass
