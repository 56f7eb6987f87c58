# A plan activates namespaces. Open and sealed bundles go on while one validator returns by state sync and one is replaced.
# yaml-language-server: $schema=../../../../chaos/scenario/scenario.schema.json
version: 1
name: namespaces_state_sync
seed: 1414
validators: 5
protocol: { deltaMsMin: 100, deltaMsMax: 2000, commonHeightsApart: 16, joiningLead: 30, snapshotBlocks: 16 }
sealing: { perSecond: 1, keygenWindowMs: 500 }
members:
  seats: 4
  changes:
    - { type: rotate, validator: 1, to: 4, at: 5s }
modules:
  perSecond: 2
  upgrades:
    - { at: 200ms, modules: [{ name: namespaces }] }
workload: { clients: 1, perSecond: 5 }
faults:
  - { type: kill, validator: 2, at: 1.5s, for: 3s }
phases: { faultsMs: 6.5s }
expect: pass
