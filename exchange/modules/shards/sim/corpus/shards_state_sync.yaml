# A plan activates shards. Markets move under orders while one validator returns by state sync and one is replaced.
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: shards_state_sync
seed: 1805
validators: 5
protocol: { deltaMsMin: 100, deltaMsMax: 2000, commonHeightsApart: 16, joiningLead: 30, snapshotBlocks: 16 }
markets: { perSecond: 10 }
members:
  seats: 4
  changes:
    - { type: rotate, validator: 1, to: 4, at: 6s }
modules:
  perSecond: 0
  upgrades:
    - { at: 200ms, modules: [{ name: shards }] }
workload: { clients: 1, perSecond: 5 }
faults:
  - { type: kill, validator: 2, at: 2.5s, for: 4s }
phases: { faultsMs: 8s }
expect: pass
expectStateSync: [2]
